/**
 * Checks that a cluster with a witness comes to rest after the faults: one set of running voters, and no more writes.
 *
 * @module
 */

import { currentOf, isSameRecord, lists, type RecordedSet } from "../../../src/core/message/record.ts";
import type { Machine } from "../world/machine.ts";
import { longestOutage, type WitnessPlan } from "../world/witness_plan.ts";
import type { World } from "../world/world.ts";
import { slowly } from "../world/world_plan.ts";
import { Failure } from "./failure.ts";

/** The time allowed. A notice that was just removed delays the next, which then stands for an outage. */
const OUTAGES = 2;
/** On shared hosts the long outage comes later: the members must have run for it, and the choice may be damped. */
const OUTAGES_TO_SETTLE = 11;
const TIMEOUTS = 25;
/** And a member displaces a voter only after its probation. */
const PROBATION_TIMEOUTS = 120;
/** Timeouts without a write after which the record counts as being at rest. */
const QUIET = 4;

/** Runs until the record is at rest. Returns a check that nobody has tried to write since. */
export function recovers<MemberState>(world: World<MemberState>): () => void {
  const { plan, plan: { timeout, interval }, timeline } = world;
  const { counts } = world.register!;
  const outage = longestOutage(plan.witness!);
  const settling = plan.witness!.hosts === undefined ? 0 : OUTAGES_TO_SETTLE * outage + PROBATION_TIMEOUTS * timeout;
  const deadline = world.now + slowly(plan, OUTAGES * outage + TIMEOUTS * timeout + settling);
  let { writes } = counts;
  for (let since = world.now; world.now - since < QUIET * timeout;) {
    timeline.runUntil(world.now + interval);
    const reason = unrestOf(world) ?? (counts.writes > writes ? "members keep writing" : undefined);
    if (reason === undefined) continue;
    if (world.now > deadline) throw new Failure(world.now, "recovery", reason);
    [since, writes] = [world.now, counts.writes];
  }
  const [{ elections }, atRest] = [world.judge, currentOf(world.register!.record!)];
  return () => {
    // Preemption may come later, and a leader with other durations than its predecessor appends a set and drops one.
    const set = currentOf(world.register!.record!);
    const hasSameVoters = set.voters.length === atRest.voters.length &&
      set.voters.every(({ boot }) => lists([atRest], boot));
    const isRetimed = world.judge.elections > elections && hasSameVoters &&
      (set.timeout !== atRest.timeout || set.outage !== atRest.outage);
    if (counts.writes > writes + (isRetimed ? 2 : 0)) {
      throw new Failure(world.now, "recovery", "a member of a healthy cluster writes");
    }
  };
}

function unrestOf<MemberState>({ register, machines, plan }: World<MemberState>): string | undefined {
  const { record } = register!;
  if (record === null) return "there is no record";
  if (record.notice || record.sets.length !== 1) {
    return `the record has ${record.sets.length} sets${record.notice ? " and a notice" : ""}`;
  }
  const running = machines.filter(({ alive }) => alive);
  const { voters } = currentOf(record);
  const gone = voters.find(({ boot }) => !running.some((machine) => machine.boot === boot));
  if (gone !== undefined) return `the voter at ${gone.address} does not run`;
  const flaw = flawOf(currentOf(record), running, plan.witness!);
  if (flaw !== undefined) return flaw;
  const behind = running.find((machine) => !isSameRecord(machine.record, record));
  return behind && `${behind.plan.name} does not have the stored record`;
}

/** Names what a set of running voters lacks: their number, their spread over the hosts, or the outage that it has earned. */
function flawOf<MemberState>(
  { voters, outage }: RecordedSet,
  running: readonly Machine<MemberState>[],
  { hosts, outages }: WitnessPlan,
): string | undefined {
  const usual = running.length >= 7 ? 5 : Math.min(running.length, 3);
  const count = `${voters.length} of ${running.length} members vote`;
  if (hosts === undefined) return voters.length === usual ? undefined : count;
  const hostOf = ({ index, plan }: Machine<MemberState>): string => hosts[index] ?? plan.address;
  const all = Map.groupBy(running, hostOf);
  const voting = Map.groupBy(running.filter(({ boot }) => voters.some((voter) => voter.boot === boot)), hostOf);
  const isOnTwo = all.size === 2 && [...all.values()].every(({ length }) => length >= 2);
  const elsewhere = running.length - Math.max(...[...all.values()].map(({ length }) => length));
  if (voters.length !== (isOnTwo ? 4 : elsewhere === 0 ? usual : Math.min(usual, 2 * elsewhere))) return count;
  if (voting.size < Math.min(all.size, voters.length)) return `the voters run on ${voting.size} of ${all.size} hosts`;
  const most = Math.max(...[...voting.values()].map(({ length }) => length));
  if (all.size > 1 && 2 * most > voters.length) return `one host holds ${most} of ${voters.length} voters`;
  for (const [host, { length }] of voting) {
    if (length < Math.min(most - 1, all.get(host)!.length)) {
      return `${most} voters share a host, and ${host} has ${length}`;
    }
  }
  const earned = all.size > 1 ? outages[0]!.outage : outages[0]!.shortOutage;
  return outage === earned ? undefined : `voters on ${all.size} hosts have an outage of ${outage} ms`;
}
