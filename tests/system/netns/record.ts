/**
 * Checks the records that members kept during a fault.
 *
 * @module
 */

import { assert, assertEquals, assertLessOrEqual } from "@std/assert";
import type { MemberBelief } from "../../../support/harness/belief.ts";
import type { ClusterRecord } from "../../../support/harness/process_cluster.ts";
import type { MemberProcess } from "../../../support/harness/member_process.ts";
import { TIMING } from "./namespaced_members.ts";

/** A period within a fault. `from` is no earlier than the fault's start, and `to` is no later than its end. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** All beliefs of one member under one token. */
export interface Leadership extends MemberBelief {
  readonly token: number;
  /** The number of times `isLeader()` temporarily returned false. */
  readonly doubts: number;
}

/** Returns the leaderships in chronological order. */
export function leadershipsOf({ beliefs }: ClusterRecord): Leadership[] {
  const found: Leadership[] = [];
  for (const { token, ...belief } of [...beliefs].sort((one, other) => one.from - other.from)) {
    // The lease expired between calling `isLeader()` and reading the token.
    if (token === null) continue;
    const last = found.at(-1);
    if (last?.member !== belief.member || last.token !== token) found.push({ ...belief, token, doubts: 0 });
    else found[found.length - 1] = { ...last, to: belief.to, doubts: last.doubts + 1 };
  }
  return found;
}

/** Asserts that members cut off from a majority lead only until their current lease expires. */
export function assertPowerless(record: ClusterRecord, members: readonly MemberProcess[], cut: Span): void {
  for (const belief of record.beliefs.filter(({ member }) => members.some(({ id }) => id === member))) {
    if (belief.from >= cut.to) continue;
    assert(belief.from <= cut.from, `${belief.member} was elected without a majority`);
    assertLessOrEqual(belief.to, cut.from + TIMING.timeout, `${belief.member} led longer than its lease`);
  }
}

/** Asserts that the given members, which stayed connected, never removed each other. */
export function assertNoRemovals(record: ClusterRecord, members: readonly MemberProcess[]): void {
  const ids = members.map(({ id }) => id);
  for (const id of ids) {
    const removed = record.members.get(id)?.happenings.filter(({ type }) => type === "removed") ?? [];
    assertEquals(removed.filter((happening) => ids.includes(`${happening.id}`)), [], `removed by ${id}`);
  }
}

/** Asserts that a paused member does not consider itself the leader at its first instruction after resuming. */
export function assertWokenAsFollower(record: ClusterRecord, member: MemberProcess): void {
  const [first] = record.members.get(member.id)?.firstAnswers.filter(({ pause }) => pause > TIMING.timeout) ?? [];
  assertEquals(first?.leads, false, `${member.id} believed that it leads after a pause of ${first?.pause} ms`);
}
