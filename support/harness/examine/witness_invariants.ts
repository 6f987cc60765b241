/**
 * Invariants of a member with a witness: its voters follow its record, and its messages and requests show that record.
 *
 * @module
 */

import type { Effect } from "../../../src/core/effect.ts";
import type { Message } from "../../../src/core/message/message.ts";
import { isRenewal, isSameRecord, lists } from "../../../src/core/message/record.ts";
import type { MemberState } from "../../../src/core/state.ts";
import { expect } from "../../../src/core/util/invariant.ts";
import type { WitnessState } from "../../../src/core/witness/state.ts";
import { malformedRecord } from "./well_formed.ts";

/** Throws a `BrokenInvariant` that names the violated invariant. */
export function checkWitness({ recorded, election, context: { now, config, voters } }: WitnessState): void {
  const { record, baseAt, noticeSince, confirmedAt, shown } = recorded;
  const { set, role } = voters;
  expect(baseAt <= now && (confirmedAt?.now ?? now) <= now, "the witness's answers have no future times");
  expect(noticeSince <= baseAt, "a notice has stood since it was first seen, or longer");
  if (record === undefined) {
    const isIdle = role === "none" && election.lease.proposer.leases.every((lease) => lease === undefined);
    return expect(isIdle, "a member without a record is no voter, and has no lease");
  }
  const configurations = [...set.outgoing, set.current];
  expect(configurations.length === record.sets.length, "each recorded set is a configuration");
  record.sets.forEach(({ voters }, place) => {
    const { boots } = configurations[place]!;
    const isSame = boots?.length === voters.length && voters.every(({ boot }, index) => boots[index] === boot);
    expect(isSame, "a configuration has the processes of its set");
  });
  expect((role !== "none") === lists(record.sets, config.boot), "a member is a voter exactly if its record lists it");
  for (const boot of shown.keys()) expect(lists(record.sets, boot), "only the versions of listed voters are kept");
}

/** Checks that a message which can carry a claim or a vote shows the record as of the end of the step. */
export function checkRecordStatus({ witness }: MemberState, message: Message): void {
  if (message.kind !== "ping" && message.kind !== "ack" && message.kind !== "claims" && message.kind !== "votes") {
    return;
  }
  expect((message.witness === undefined) === (witness === undefined), "exactly the members with a witness say so");
  const record = witness?.recorded.record;
  const { lineage = "", version = 0 } = message.witness ?? {};
  expect(
    lineage === (record?.lineage ?? "") && version === (record?.version ?? 0),
    "a message shows its sender's record",
  );
}

/** Checks a request to the witness. */
export function checkRequest(
  { witness, context }: MemberState,
  { ticket, swap }: Extract<Effect, { kind: "witness" }>,
): void {
  expect(witness !== undefined && ticket.sentAt.now === context.now, "a request to the witness has its send time");
  expect(ticket.isWrite === (swap !== undefined), "a ticket tells a write from a read");
  if (swap === undefined) return;
  const { base, next } = swap;
  const field = malformedRecord(next);
  expect(field === undefined, `a write has a valid ${field}`);
  if (isSameRecord(base, next)) {
    return expect(next.notice && next.stood! > (base!.stood ?? 0), "only the age of a notice grows within a version");
  }
  const follows = next.lineage === base?.lineage || isRenewal(base, next);
  expect(next.version === (follows ? base!.version + 1 : 1), "a write has the next version");
}
