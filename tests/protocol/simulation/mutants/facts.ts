/**
 * Bugs in the facts that the core and the wire give the kernel, and in how they pass on its word.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const FACTS: readonly Mutant[] = [
  {
    bug: "a failed save is reported to the kernel as a success",
    changes: [{ of: "afterSave", swap: ["fact(isSaved)", "fact(true)"] }],
    byTests: "tests/core/full_disk_test.ts",
  },
  {
    bug: "the effects of a step stand although its save has failed",
    changes: [{ of: "afterSave", without: ["retractStep"] }],
    byTests: "tests/core/full_disk_test.ts",
  },
  {
    bug: "a step never asks for a save",
    changes: [{ of: "step", without: ["saveState"] }],
    byTests: "tests/core/durability_test.ts",
  },
  {
    bug: "the witness's answer counts from its arrival",
    changes: [{ of: "hearWitness", swap: ["fact(ticket)", "{ ...ticket, sentAt: { ...self.context } }"] }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "a member that its peers have dropped tells the kernel that it is listed",
    changes: [{ of: "hearList", swap: ["membership.listing.isDelisted", "false"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "an update of the secret does not replace a spent boot",
    changes: [{ of: "obey", without: ["reviewBoot"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "the kernel does not learn of an update",
    changes: [{ of: "reconfigure", without: ["updateConfig"] }],
    byTests: "tests/core/reconfigure_test.ts",
  },
  {
    bug: "the saved votes are not loaded",
    changes: [{ of: "createMember", without: ["loadState"] }],
    byTests: "tests/core/durability_test.ts",
  },
  {
    bug: "every leave says that no vote is in force",
    changes: [{ of: "hearLeave", swap: ["idle", "true"] }],
    byTests: "tests/core/electorate_test.ts",
  },
  {
    bug: "a stranger's leave frees the votes of the boot that it names",
    changes: [{ of: "hearLeave", swap: ["hasSay", "(() => true)"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "an old or repeated status shows that a peer is idle",
    changes: [{ of: "receive", swap: ["heard.isNews", "true"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "votes count although their sender has another record",
    changes: [{
      of: "receive",
      swap: ["hearOfRecord(witness, heard, askedAt)", "(hearOfRecord(witness, heard, askedAt), true)"],
    }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "members with and without a witness vote for each other",
    changes: [{ of: "receive", without: ["dropsOtherKind"] }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "the first record is taken from a peer at once",
    changes: [{ of: "hearOfRecord", without: ["acceptsRecord"] }],
    byTests: "tests/protocol/witness/true_cause_test.ts",
  },
  {
    bug: "an ack confirms the record as of its arrival",
    changes: [{ of: "hearOfRecord", swap: ["fact(askedAt)", "{ ...context }"] }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "each ping draws from a copy of the nonces' stream",
    changes: [{ of: "ping", in: "sending", swap: ["noncesFor(self, peer)", "[...noncesFor(self, peer)]"] }],
    byTests: "tests/core/disagreement_test.ts",
  },
  {
    bug: "each process draws the same nonces",
    changes: [{ of: "createMembership", swap: ["config.nonceSeed", "[]"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "strangers see the voters' stream of nonces",
    changes: [{ of: "noncesFor", swap: ["nonces.strangers", "nonces.configured"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a stream of nonces does not advance",
    changes: [{ of: "drawNonce", instead: "(real, words) => real([...words])" }],
    byTests: "tests/core/nonce_test.ts",
  },
  {
    bug: "each process has the same boot",
    changes: [{
      of: "randomBoot",
      under: "ipc",
      swap: ["crypto.getRandomValues(new Uint8Array(8))", "new Uint8Array(8).fill(1)"],
    }],
    byTests: "tests/ipc/random_boot_test.ts",
  },
  {
    bug: "all clones of a snapshot draw the same boot",
    changes: [{ of: "drawBoot", swap: ["`${now} ${wall}`", "''"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a member with a key keeps its boot after a clock jump",
    changes: [{ of: "reviewBoot", without: ["hasKey"] }],
    byTests: "tests/protocol/promises/snapshot_test.ts",
  },
  {
    bug: "a member keeps a boot that the record lists as ended",
    changes: [{ of: "isDeclaredEnded", instead: "() => false" }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "a new boot presents the old boot's cookies",
    changes: [{ of: "startOver", without: ["givenBy"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a requested lease is rounded down",
    changes: [{ of: "writeRequest", swap: ["ceil", "floor"] }],
    byTests: "tests/wire/wire_test.ts",
  },
  {
    bug: "a member takes its own datagram for a peer's",
    changes: [{ of: "MemberWire.#read", without: ["reflected"] }],
    byTests: "tests/wire/wire_test.ts",
  },
  {
    bug: "a member with a secret takes unsealed datagrams",
    changes: [{ of: "MemberWire.#read", without: ["#acceptsUnsealed"] }],
    byTests: "tests/wire/wire_test.ts",
  },
  {
    bug: "the key stays that of the old boot",
    changes: [{ of: "MemberWire.reboot", without: ["#sealer"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "claims and votes need no cookie",
    changes: [{ of: "take", in: "membership/reception", swap: ["isVerified(peer, from, cookie)", "true"] }],
    byTests: "tests/core/membership_test.ts",
  },
  {
    bug: "a ping needs no cookie",
    changes: [{ of: "takePing", without: ["isVerified"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "any cookie admits the sender of an ack",
    changes: [{ of: "takeAck", in: "reception", swap: ["cookie === expected", "true"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a cookie holds at any address",
    changes: [{ of: "expectedOf", swap: ["address", "''"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a voter's boot may speak from another address",
    changes: [{ of: "findSender", swap: ["holder !== known", "false"] }],
    byTests: "tests/core/forged_test.ts",
  },
  {
    bug: "a process gets the cookie that its predecessor gave",
    changes: [{ of: "cookieTo", without: ["givenBy"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a ping keeps the answer that an earlier one carried",
    changes: [{ of: "ping", in: "sending", without: ["answer"] }],
    byTests: "tests/core/bulk_test.ts",
  },
  {
    bug: "a ping keeps the request that an earlier one carried",
    changes: [{ of: "ping", in: "sending", without: ["request"] }],
    byTests: "tests/core/bulk_test.ts",
  },
  {
    bug: "an ack keeps the answer that an earlier one carried",
    changes: [{ of: "takeAck", in: "sending", without: ["answer"] }],
    byTests: "tests/core/bulk_test.ts",
  },
  {
    bug: "a status always says that no vote is in force",
    changes: [{ of: "sayStatus", swap: ["isIdle(self.lease)", "true"] }],
    byTests: "tests/core/bulk_test.ts",
  },
  {
    bug: "a status overstates the lease",
    changes: [{ of: "ownLead", swap: ["candidacy.lease!.deadline - now", "candidacy.lease!.deadline"] }],
    byTests: "tests/core/bulk_test.ts",
  },
  {
    bug: "messages keep the record's status of an earlier step",
    changes: [{ of: "speak", without: ["sayRecordStatus"] }],
    byTests: "tests/core/job_pods_test.ts",
  },
  {
    bug: "the status is not renewed after a save",
    changes: [{ of: "afterSave", without: ["speak"] }],
    byTests: "tests/core/full_disk_test.ts",
  },
  {
    bug: "a leave always says that no vote is in force",
    changes: [{ of: "beginDeparture", swap: ["endVoting(election)", "(endVoting(election), true)"] }],
    byTests: "tests/core/replacement_test.ts",
  },
  {
    bug: "a member votes on after its leave",
    changes: [{ of: "beginDeparture", swap: ["endVoting(election)", "false"] }],
    byTests: "tests/core/replacement_test.ts",
  },
  {
    bug: "a voter's status is not taken for a promise",
    changes: [{ of: "learn", without: ["noteVoter"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a dropped voter that finishes a lead counts as abstaining",
    changes: [{ of: "learn", swap: ["status.idle", "true"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a rumored leave shows that no vote is in force",
    changes: [{ of: "markDead", without: ["noteVoter"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a dropped voter that still votes is retired",
    changes: [{ of: "retireIfOver", swap: ["peer.alive && now < peer.abstainsSince + config.timeout", "false"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "a heartbeat carries the answer that is owed to another peer",
    changes: [{
      of: "round",
      in: "core/heartbeat",
      swap: ["owedAnswer(election, peer)", "owedAnswer(election, membership.turns.items[0])"],
    }],
    byTests: "tests/core/disagreement_test.ts",
  },
  {
    bug: "a heartbeat asks for a lease that the kernel has not opened",
    changes: [{ of: "round", in: "core/heartbeat", swap: ["ask(election, all)", "true"] }],
    byTests: "tests/core/leadership_test.ts",
  },
  {
    bug: "a status shows no version of the record",
    changes: [{
      of: "sayRecordStatus",
      swap: ["sayRecord(recorded, status)", "(sayRecord(recorded, status), status.version = 0)"],
    }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "a status shows a confirmation as new",
    changes: [{
      of: "sayRecordStatus",
      swap: ["sayRecord(recorded, status)", "(sayRecord(recorded, status), status.age = 0)"],
    }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "a peer gets a record without its notice",
    changes: [{
      of: "tell",
      in: "witness/exchange",
      swap: ['{ kind: "record", record }', '{ kind: "record", record: { ...record, notice: false } }'],
    }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
  {
    bug: "a peer's answer renews its support under another boot",
    changes: [{ of: "owedAnswer", swap: ["peer.boot", "self.context.config.boot"] }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "an answer goes to the process that has replaced the one that asked",
    changes: [{ of: "ack", in: "sending", swap: ["cookieTo(peer, to)", "cookieTo(peer)"] }],
    byTests: "tests/core/facts_test.ts",
  },
  {
    bug: "an ack gets the wall time of its arrival",
    changes: [{ of: "sendTimeOf", swap: ["ping.wall", "membership.context.wall"] }],
    byTests: "tests/core/recorded_voters_test.ts",
  },
];
