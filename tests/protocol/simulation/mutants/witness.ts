/**
 * Weakenings of the safety rules of a witness. Each names the scene that finds it.
 *
 * @module
 */

import type { Check } from "../../../../support/simulate/checkers/failure.ts";
import type { SCENES } from "../witness/scenes.ts";
import { OUTAGE } from "../witness/scripted_witness.ts";
import type { Change, Mutant } from "./mutant.ts";

/** A weakened rule, and how it shows. */
export interface Weakening extends Pick<Mutant, "bug" | "changes"> {
  readonly scene: keyof typeof SCENES;
  /** Defaults to two leaders. */
  readonly check?: Check;
}

/** Makes leases count with another outage than that of the current set. */
function outageOf(outage: string): Change {
  return { of: "followRecord", swap: ["currentOf", `((record) => ({ ...currentOf(record), outage: ${outage} }))`] };
}

export const WITNESS: readonly Weakening[] = [
  {
    bug: "a restarted process keeps its place as a voter",
    changes: [{ of: "configurationFor", instead: "(real, ...args) => ({ ...real(...args), boots: undefined })" }],
    scene: "a voter that restarts on the other side",
  },
  {
    bug: "a record is adopted before it is stored",
    changes: [{
      of: "writeRecord",
      in: "lease/member",
      instead:
        "(real, self, ...rest) => { const next = real(self, ...rest); if (next.version > 1) self.context.voters.recorded.adopt(next); return next; }",
    }, {
      of: "takeFromWitness",
      instead: "(real, self, ...rest) => { self.adopt = (record) => takeFromPeer(self, record); real(self, ...rest); }",
    }],
    scene: "a move that is never stored",
    check: "dropped-set",
  },
  {
    bug: "an older version is adopted",
    changes: [{
      of: "isNewer",
      in: "voters/recorded",
      instead: "(real, { record }, { lineage, version }) => lineage === record?.lineage && version !== record.version",
    }],
    scene: "an answer from before a move",
  },
  {
    bug: "votes count although the voter's record is newer",
    changes: [{ of: "mayCount", without: ["version"] }],
    scene: "a move that the leader is not told of",
    check: "dropped-set",
  },
  {
    bug: "messages of another lineage count",
    changes: [{ of: "isKin", in: "voters/recorded", instead: "(real, { record }) => record !== undefined" }],
    scene: "a deletion that the leader does not see",
    check: "dropped-set",
  },
  {
    bug: "a late answer changes the lineage",
    changes: [{
      of: "takeFromWitness",
      instead: "(real, self, stored, ticket) => real(self, stored, { ...ticket, adoptions: self.adoptions })",
    }],
    scene: "an answer from before a deletion",
  },
  {
    bug: "half of the current set is enough",
    changes: [{ of: "followRecord", swap: ["quorumOf", "((_, size) => halfOf(size))"] }],
    scene: "two voters that are cut off from each other",
  },
  {
    bug: "one vote less from an outgoing set is enough",
    changes: [{ of: "followRecord", swap: ["halfOf", "((size) => Math.max(1, halfOf(size) - 1))"] }],
    scene: "a move by a minority",
  },
  {
    bug: "a vote counts beyond the set's timeout",
    changes: [{ of: "withinSet", instead: "(real, self, sentAt) => sentAt" }],
    scene: "a move from a set with a shorter timeout",
    check: "dropped-set",
  },
  { bug: "leases ignore the outage", changes: [outageOf("Infinity")], scene: "a notice" },
  {
    bug: "the outage has no allowance for drift",
    changes: [outageOf("currentOf(record).outage / (1 - self.owner.config.drift)")],
    scene: "a notice",
  },
  { bug: "a notice confirms the record", changes: [{ of: "takeFromWitness", without: ["notice"] }], scene: "a notice" },
  {
    bug: "a read counts from its receipt",
    changes: [{ of: "takeFromWitness", swap: ["confirm", "((self, _, age) => confirm(self, self.owner, age))"] }],
    scene: "a notice while answers are slow",
  },
  {
    bug: "a relayed age counts from its receipt",
    changes: [{
      of: "countAnswer",
      swap: ["confirmByAnswer", "((voters, status) => confirmByAnswer(voters, status, self.context))"],
    }],
    scene: "a notice while only a distant voter reaches the witness",
  },
  {
    bug: "the age in an ack counts from its receipt",
    changes: [{ of: "sendTimeOf", instead: "(real, self, ...rest) => real(self, ...rest) && { ...self.context }" }],
    scene: "a notice while only a distant follower reaches the witness",
  },
  {
    bug: "the age in a ping counts",
    changes: [{
      of: "noteStatus",
      instead:
        "(real, self, boot, status) => { real(self, boot, status); confirmByAnswer(self.owner.voters, status, self.owner); }",
    }],
    scene: "a notice while only a distant follower reaches the witness",
  },
  {
    bug: "a lease under the short outage lasts for the long one",
    changes: [outageOf("self.config.outage")],
    scene: "a notice after a move to the short outage",
  },
  {
    bug: "a set with the long outage lapses after the short one",
    changes: [{ of: "lapsesAt", instead: `(real, self, set) => real(self, { ...set, outage: ${OUTAGE / 2} })` }],
    scene: "a notice after a move to the long outage",
  },
  {
    bug: "a member that has only ended counts as gone",
    changes: [{ of: "takeEnds", instead: "(real, self, ends) => real(self, { ...ends, gone: ends.ended })" }],
    scene: "a leader whose lease outlives its end",
  },
  {
    bug: "a set lapses when one voter less has moved on",
    changes: [{ of: "reviewMoves", swap: ["halfOf", "((size) => Math.max(1, halfOf(size) - 1))"] }],
    scene: "a move by a minority",
  },
  {
    bug: "a set lapses half a timeout after its voters have moved on",
    changes: [{ of: "outvotedAt", instead: "(real, self, set) => real(self, set) - set.timeout / 2" }],
    scene: "a move",
    check: "dropped-set",
  },
  {
    bug: "silence counts as an end",
    changes: [{
      of: "reviewMoves",
      instead: "(real, self) => { for (const { boot } of self.record?.sets[0].voters ?? []) " +
        "if (boot !== self.owner.config.boot && (self.shown.get(boot) ?? 0) < self.record.version && self.record.sets.length > 1) self.ended.add(boot); real(self); }",
    }],
    scene: "a move by a minority",
  },
  {
    bug: "a voter that has ended still votes",
    changes: [
      {
        of: "close",
        in: "core/closing",
        instead:
          "(real, self, how) => { real(self, how); self.witness.recorded.ended.add(self.witness.boot); oweEnd(self.witness, self.witness.boot); }",
      },
      { of: "mayVote", instead: "() => true" },
    ],
    scene: "a voter that closes",
  },
  {
    bug: "the outage of the current set serves for all sets",
    changes: [{
      of: "lapsesAt",
      instead: "(real, self, set) => real(self, { ...set, outage: self.record.sets.at(-1).outage })",
    }],
    scene: "a notice on sets with different outages",
  },
  {
    bug: "the wait of a notice starts with the request",
    changes: [{
      of: "takeFromWitness",
      instead: "(real, self, stored, ticket) => { real(self, stored, ticket); " +
        "if (self.baseAt === self.owner.now) self.baseAt = self.noticeSince = ticket.sentAt.now; }",
    }],
    scene: "a notice that is slow to arrive",
  },
  {
    bug: "the wait of a notice survives a new version",
    changes: [{
      of: "examine",
      instead:
        "(real, self, stored) => { const { base, noticeSince } = self; real(self, stored); if (base?.notice && stored?.notice) self.noticeSince = noticeSince; }",
    }],
    scene: "a notice that is removed and written again",
  },
  {
    bug: "the progress of a wait is overstated",
    changes: [{ of: "stoodFor", instead: "(real, self) => Math.floor(1.25 * real(self))" }],
    scene: "a wait that another member finishes",
  },
  {
    bug: "the progress of a wait counts back from the request",
    changes: [{
      of: "takeFromWitness",
      instead: "(real, self, stored, ticket) => { real(self, stored, ticket); " +
        "if (self.stood) self.noticeSince = Math.min(self.noticeSince, ticket.sentAt.now - self.stood); }",
    }],
    scene: "progress that is written while a read is under way",
  },
  {
    bug: "the progress of a wait outlives the notice",
    changes: [{
      of: "rewrite",
      in: "voters/rewrite",
      instead: "(real, self, ...rest) => ({ ...real(self, ...rest), stood: self.stood })",
    }],
    scene: "progress of a notice that is removed and written again",
  },
  {
    bug: "the progress of a wait replaces whatever the witness holds",
    changes: [{
      of: "withStood",
      instead: "(real, self) => { self.first ??= { ...self }; return real({ ...self.first, owner: self.owner }); }",
    }],
    scene: "progress of a notice that is removed and written again",
  },
  {
    bug: "a blank stands for half an outage",
    changes: [{ of: "blankEnds", instead: "(real, self) => real(self) - self.config.outage / 2" }],
    scene: "a deletion",
  },
  {
    bug: "a record has no floor",
    changes: [{ of: "sendWrite", swap: ["max", "min.bind(null, 0)"] }],
    scene: "a leader that closes with a token ahead of all clocks",
    check: "token",
  },
  {
    bug: "the same port in another place proves an end",
    changes: [{ of: "placeOf", instead: '(real) => real({ place: "anywhere" }, ":7000")' }],
    scene: "a notice on sets with different outages",
  },
  {
    bug: "voters that are gone need no wait although other members run",
    changes: [{ of: "takeEnds", instead: "(real, self, ends) => real(self, { ...ends, isAlone: true })" }],
    scene: "a leader whose only voter is gone",
  },
  {
    bug: "a member that started alone waits for no voter that has gone since",
    changes: [{
      of: "takeEnds",
      instead: "(real, self, ends) => real(self, { ...ends, isAlone: ends.isAlone || !!self.predecessors })",
    }],
    scene: "a member that started alone, and the voters after it",
  },
  {
    bug: "a lead moves to a lease that only kept its deadline",
    changes: [{
      of: "moveLead",
      swap: ["countLease", "((self, lease) => countLease(self, lease) || lease.deadline > self.context.now)"],
    }],
    scene: "a lease that keeps its deadline beside a lead with other votes",
    check: "stale",
  },
  {
    bug: "a lease goes on counting a voter whose votes are void",
    changes: [{ of: "voidVotes", instead: "() => {}" }],
    scene: "a lease that keeps its deadline beside a lead with other votes",
    check: "invariant",
  },
];
