/**
 * Pauses of the leader's main thread or whole process.
 *
 * @module
 */

import { sleep } from "../../../tests/support/harness/waiting.ts";
import type { MemberProcess } from "../../../tests/support/harness/member_process.ts";
import { bounded, type Figure, type Section, zero } from "../figure.ts";
import {
  countHappenings,
  DEFAULT_TIMING,
  displace,
  named,
  pause,
  QUICK_TIMING,
  type Timing,
  withProcesses,
} from "../../../tests/support/harness/stand.ts";

const BELOW = 5_000;

async function block(leader: MemberProcess, ms: number): Promise<{ from: number; leads: boolean }> {
  leader.condition = "blocked";
  const { from, leads } = await leader.ask({ name: "block", ms }, ms + 15_000);
  leader.condition = "running";
  return { from, leads };
}

async function* below(ms: number, times: number): AsyncGenerator<Figure> {
  const changes: number[] = [];
  const denied: number[] = [];
  await withProcesses(DEFAULT_TIMING, async (cluster) => {
    await cluster.joinAll();
    const leader = await cluster.settled();
    for (let time = 0; time < times; time++) {
      await cluster.watch();
      const { leads } = await block(leader, ms);
      await sleep(DEFAULT_TIMING.interval);
      const record = await cluster.record();
      changes.push(countHappenings(record, "elected") + countHappenings(record, "removed"));
      denied.push(leads ? 0 : 1);
    }
  });
  yield zero(`main thread blocked ${ms / 1000} s: leader changes and removals`, "", changes);
  yield zero("  isLeader() false right after the block", "", denied);
}

async function* beyond(stallTimeout: number, times: number): AsyncGenerator<Figure> {
  const late: number[] = [];
  const believed: number[] = [];
  const doubled: number[] = [];
  await withProcesses({ ...DEFAULT_TIMING, stallTimeout }, async (cluster) => {
    await cluster.joinAll();
    for (let time = 0; time < times; time++) {
      await cluster.settled();
      const { failover, record } = await displace(cluster, async (leader) => {
        const { from, leads } = await block(leader, stallTimeout + 1.5 * DEFAULT_TIMING.timeout);
        believed.push(leads ? 1 : 0);
        return from;
      });
      late.push(failover - stallTimeout);
      doubled.push(record.contradiction.ms);
    }
  });
  const what = `blocked beyond stallTimeout ${stallTimeout}: new leader after the deadline`;
  const note = "below 0: the deadline counts from the main thread's last sign of life, up to 250 ms before the block";
  yield bounded({ what, unit: "ms", values: late, note }, { most: DEFAULT_TIMING.timeout });
  yield zero("  isLeader() still true right after the block", "", believed);
  yield zero("  two leaders at once", "ms", doubled);
}

/** The leader's main thread is blocked. */
export const BLOCK: Section = {
  name: "block",
  about: "3 processes, 200/1000; the leader's main thread is blocked by Atomics.wait",
  async *run(effort): AsyncGenerator<Figure> {
    yield* below(effort.ms(BELOW), effort.samples(4, 1));
    const [short, long] = [[2_000, effort.samples(10, 2)], [10_000, 2]] as const;
    for (const [stallTimeout, times] of effort.variants([short, long], [short])) yield* beyond(stallTimeout, times);
  },
};

async function* stops(timing: Timing, times: number): AsyncGenerator<Figure> {
  const failovers: number[] = [];
  const believed: number[] = [];
  const doubled: number[] = [];
  await withProcesses(timing, async (cluster) => {
    await cluster.joinAll();
    for (let time = 0; time < times; time++) {
      await cluster.settled();
      const { failover, record } = await displace(cluster, async (leader) => {
        const { at, firstAnswer } = await pause(cluster, leader);
        believed.push(firstAnswer ? 1 : 0);
        return at;
      });
      failovers.push(failover);
      doubled.push(record.contradiction.ms);
    }
  });
  yield zero(`SIGSTOP of 3 x timeout: two leaders at once, ${named(timing)}`, "ms", doubled);
  yield zero(`  isLeader() still true right after the pause, ${named(timing)}`, "", believed);
  yield bounded({ what: `  SIGSTOP to new leader, ${named(timing)}`, unit: "ms", values: failovers }, {});
}

/** The leader's process is stopped and continued. */
export const STOP: Section = {
  name: "stop",
  about: "3 processes; the leader gets SIGSTOP, and SIGCONT after 3 x timeout",
  async *run(effort): AsyncGenerator<Figure> {
    const runs = [[DEFAULT_TIMING, effort.samples(8, 2)], [QUICK_TIMING, effort.samples(20, 3)]] as const;
    for (const [timing, times] of effort.variants(runs)) yield* stops(timing, times);
  },
};
