/**
 * Checks that a cluster with a witness comes to rest after the faults: one set of running voters, and no more writes.
 *
 * @module
 */

import { currentOf, isSameRecord } from "../../../src/core/message/record.ts";
import { longestOutage } from "../world/witness_plan.ts";
import type { World } from "../world/world.ts";
import { slowly } from "../world/world_plan.ts";
import { Failure } from "./failure.ts";

/** The time allowed. A notice that was just removed delays the next by an outage, which then stands for another. */
const OUTAGES = 2;
const TIMEOUTS = 25;
/** Timeouts without a write after which the record counts as being at rest. */
const QUIET = 4;

/** Runs until the record is at rest. Returns a check that nobody has tried to write since. */
export function recovers<MemberState>(world: World<MemberState>): () => void {
  const { plan, plan: { timeout, interval }, timeline } = world;
  const { counts } = world.register!;
  const deadline = world.now + slowly(plan, OUTAGES * longestOutage(plan.witness!) + TIMEOUTS * timeout);
  let { writes } = counts;
  for (let since = world.now; world.now - since < QUIET * timeout;) {
    timeline.runUntil(world.now + interval);
    const reason = unrestOf(world) ?? (counts.writes > writes ? "members keep writing" : undefined);
    if (reason === undefined) continue;
    if (world.now > deadline) throw new Failure(world.now, "recovery", reason);
    [since, writes] = [world.now, counts.writes];
  }
  return () => {
    if (counts.writes > writes) throw new Failure(world.now, "recovery", "a member of a healthy cluster writes");
  };
}

function unrestOf<MemberState>({ register, machines }: World<MemberState>): string | undefined {
  const { record } = register!;
  if (record === null) return "there is no record";
  if (record.notice || record.sets.length !== 1) {
    return `the record has ${record.sets.length} sets${record.notice ? " and a notice" : ""}`;
  }
  const running = machines.filter(({ alive }) => alive);
  const { voters } = currentOf(record);
  const gone = voters.find(({ boot }) => !running.some((machine) => machine.boot === boot));
  if (gone !== undefined) return `the voter at ${gone.address} does not run`;
  const wanted = running.length >= 7 ? 5 : Math.min(running.length, 3);
  if (voters.length !== wanted) return `${voters.length} of ${running.length} members vote`;
  const behind = running.find((machine) => !isSameRecord(machine.record, record));
  return behind && `${behind.plan.name} does not have the stored record`;
}
