/**
 * Bugs in membership: liveness, probing and gossip.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const MEMBERSHIP: readonly Mutant[] = [
  {
    bug: "a suspicion ends after half an interval",
    changes: [{
      of: "removalDue",
      instead: "(real, self, peer, { since }) => since + self.context.config.interval / 2",
    }],
    byTests: "tests/core/suspicion_test.ts",
  },
  {
    bug: "one silent interval removes a member",
    changes: [{
      of: "removalDue",
      instead:
        "(real, self, peer, suspicion) => Math.min(real(self, peer, suspicion), peer.lastSign + 2.5 * self.context.config.interval)",
    }],
    byTests: "tests/core/suspicion_test.ts",
  },
  {
    bug: "hearsay removes a member that was never asked",
    changes: [{ of: "answerDueAt", instead: "() => -Infinity" }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a later incarnation refutes nothing",
    changes: [{ of: "renew", instead: "() => {}" }],
    byTests: "tests/core/updates_test.ts",
  },
  {
    bug: "neither a later incarnation nor a sign of life refutes a suspicion",
    search: { only: "crowds" },
    changes: [{ of: "clearSuspicion", instead: "() => {}" }],
  },
  {
    bug: "a member does not refute rumors about itself",
    changes: [{ of: "hearOfSelf", instead: "() => {}" }],
    byTests: "tests/core/updates_test.ts",
  },
  {
    bug: "a member does not refute a suspicion or a mistaken identity",
    changes: [{ of: "hearOfSelf", without: ["refute"] }],
    byTests: "tests/core/updates_test.ts",
  },
  {
    bug: "old alive rumors count again",
    changes: [{ of: "hearAlive", without: ["isOver", "incarnation"] }],
    byTests: "tests/core/updates_test.ts",
  },
  {
    bug: "an older status overwrites a newer one",
    changes: [{
      of: "learn",
      instead: "(real, self, peer, ...word) => { peer.beat = -1; return real(self, peer, ...word); }",
    }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a silent peer is not probed",
    changes: [{
      of: "isDue",
      instead: "(real, self, peer, wanted) => peer.lastSign < 0 && real(self, peer, wanted)",
    }],
    byTests: "tests/core/membership_test.ts",
  },
  { bug: "a new process at an address is not admitted", changes: [{ of: "markAlive", instead: "() => {}" }] },
  {
    bug: "a new process at an address is added before the old one was removed",
    changes: [
      { of: "markAlive", without: ["alive", "markDead"] },
      // The two processes also share an id.
      { of: "markAlive", without: ["evict", "byId"] },
    ],
  },
  {
    bug: "a ping to the previous process admits the next one",
    changes: [{ of: "markAlive", without: ["pings", "clear"] }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a new process inherits its predecessor's beat",
    changes: [{ of: "markAlive", without: ["peer", "beat"] }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a new process inherits its predecessor's count of voter lists sent",
    changes: [{ of: "markAlive", without: ["votersTold"] }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a death is not reported",
    changes: [{ of: "markDead", instead: "(real, self, peer) => { peer.alive = false; }" }],
  },
  {
    bug: "a probe of a member that is gone goes on",
    changes: [{ of: "markDead", without: ["probing", "end"] }],
  },
  {
    bug: "a voter is retired while somebody may lead by its vote",
    changes: [{ of: "retire", without: ["until"] }],
    byTests: "tests/core/replacement_test.ts",
  },
  {
    bug: "a voter that is not listed any more is forgotten at once",
    changes: [{
      of: "retireIfOver",
      instead:
        "(real, self, peer) => { const { alive } = peer; peer.alive = false; real(self, peer); peer.alive = alive; }",
    }, { of: "retire", without: ["until"] }],
    byTests: "tests/core/electorate_test.ts",
  },
  {
    bug: "probes are not followed by suspicion",
    changes: [{ of: "suspect", instead: "() => {}" }],
    byTests: "tests/core/probing_test.ts",
  },
  {
    bug: "an ack matches twice",
    changes: [{ of: "matchAck", without: ["free"] }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "an ack matches however late it comes",
    changes: [{
      of: "matchAck",
      instead: "(real, self, peer, nonce) => peer.pings.find(nonce) !== undefined && (real(self, peer, nonce), true)",
    }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a handshake that has waited for the store counts as a round trip",
    changes: [{ of: "matchAck", instead: "(real, self, peer, nonce) => real(self, peer, nonce, false)" }],
    byTests: "tests/core/last_rounds_test.ts",
  },
  {
    bug: "no handshake under a witness counts as a round trip",
    changes: [{ of: "mayHaveAwaitedAdmission", instead: "(real, self, peer) => real(self, peer, undefined)" }],
    byTests: "tests/core/last_rounds_test.ts",
  },
  {
    bug: "a probe is used again without a reset",
    changes: [{ of: "PendingProbes.begin", without: ["probe", "asked", "undefined"] }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a reused probe keeps its nack count",
    changes: [{ of: "PendingProbes.begin", without: ["probe", "nacks"] }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a probe keeps the time of its last use",
    changes: [{ of: "PendingProbes.begin", without: ["probe", "startedAt"] }],
    byTests: "tests/core/probing_test.ts",
  },
  {
    bug: "a sender without a cookie is accepted",
    changes: [{ of: "isVerified", instead: "(real, peer, from) => peer.alive && peer.boot === from" }],
    byTests: "tests/core/forged_test.ts",
  },
  {
    bug: "an unsolicited ack admits a process",
    changes: [{
      of: "takeAck",
      in: "membership/reception",
      instead:
        "(real, self, packet, message) => { const peer = self.peers.get(message.status.address); if (peer) peer.challengedAt = self.context.now; return real(self, packet, message); }",
    }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a departure from another sender is accepted",
    changes: [{ of: "takeFarewell", without: ["expectedOf"] }],
    byTests: "tests/core/forged_test.ts",
  },
  {
    bug: "a departed process is readmitted",
    changes: [{ of: "findSender", without: ["departed"] }],
    byTests: "tests/core/replacement_test.ts",
  },
  {
    bug: "an id is taken from the member that has it",
    changes: [{ of: "isTaken", instead: "() => false" }],
    byTests: "tests/core/membership_test.ts",
  },
];
