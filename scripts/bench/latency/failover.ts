/**
 * Failover times.
 *
 * @module
 */

import { percentile } from "../../../support/harness/statistics.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { bounded, digits, type Figure, type Section, zero } from "../figure.ts";
import {
  countHappenings,
  DEFAULT_TIMING,
  displace,
  FAST_TIMING,
  named,
  QUICK_TIMING,
  type Timing,
  withProcesses,
} from "../../../support/harness/stand.ts";

async function* crashes(
  timing: Timing,
  times: number,
  bounds: Parameters<typeof bounded>[1],
): AsyncGenerator<Figure> {
  const failovers: number[] = [];
  const doubled: number[] = [];
  await withProcesses(timing, async (cluster) => {
    await cluster.joinAll();
    for (let time = 0; time < times; time++) {
      await cluster.settled();
      const { leader, failover, record } = await displace(cluster, (leader) => cluster.crash(leader));
      failovers.push(failover);
      doubled.push(record.contradiction.ms);
      await cluster.restart(leader);
    }
  });
  const note = `p95 ${digits(percentile(failovers, 0.95))} ms`;
  yield bounded(
    { what: `crash (SIGKILL) to new leader, ${named(timing)}`, unit: "ms", values: failovers, note },
    bounds,
  );
  yield zero(`  two leaders at once, ${named(timing)}`, "ms", doubled);
}

/** SIGKILL of the leader's process. */
export const CRASH: Section = {
  name: "crash",
  about: "3 processes; the leader is killed and restarted",
  async *run(effort): AsyncGenerator<Figure> {
    const runs = [[DEFAULT_TIMING, { median: 1100, p99: 1500 }], [QUICK_TIMING, { median: 300 }]] as const;
    for (const [timing, bounds] of effort.variants(runs)) yield* crashes(timing, effort.samples(30, 5), bounds);
  },
};

/** Measures failover with a very short lease. */
export const FAST_CRASH: Section = {
  name: "fast-crash",
  about: `3 processes, ${named(FAST_TIMING)}; the leader is killed 50 times (quick: 10)`,
  run: (effort) => crashes(effort.timing(FAST_TIMING), effort.samples(50, 10), { p95: 150 }),
};

/** The price of a very short lease. */
export const FALSE_FAILOVERS: Section = {
  name: "false-failovers",
  about: `3 processes, ${named(FAST_TIMING)}, left alone for 10 minutes (quick: 1)`,
  async *run(effort): AsyncGenerator<Figure> {
    const [timing, ms] = [effort.timing(FAST_TIMING), effort.ms(600_000, 60_000)];
    const record = await withProcesses({ ...timing, sampleEvery: 0 }, async (cluster) => {
      await cluster.joinAll();
      await cluster.settled();
      await cluster.watch();
      await sleep(ms);
      return await cluster.record();
    });
    for (const [name, event] of [["failovers", "resigned"], ["removals", "removed"]] as const) {
      const what = `false ${name} in ${ms / 1000} s, ${named(timing)}`;
      yield bounded({ what, unit: "times", values: [countHappenings(record, event)] }, {});
    }
  },
};

async function* resignations(timing: Timing, times: number): AsyncGenerator<Figure> {
  const resigned: number[] = [];
  const closed: number[] = [];
  const doubled: number[] = [];
  await withProcesses(timing, async (cluster) => {
    await cluster.joinAll();
    await cluster.settled();
    for (let time = 0; time < times; time++) {
      const { failover, record } = await displace(cluster, async (leader) => (await leader.ask({ name: "resign" })).at);
      resigned.push(failover);
      doubled.push(record.contradiction.ms);
      // A resigned member stays out for two timeouts. Without this wait, no successor would be left.
      await sleep(2 * timing.timeout + timing.interval);
    }
    for (let time = 0; time < times / 3; time++) {
      const { failover, record, leader } = await displace(
        cluster,
        async (leader) => (await leader.ask({ name: "leave" })).at,
      );
      closed.push(failover);
      doubled.push(record.contradiction.ms);
      leader.status = undefined;
      await cluster.join(leader);
      await cluster.settled();
    }
  });
  yield bounded({ what: `hand-over by resign(), ${named(timing)}`, unit: "ms", values: resigned }, {
    median: 20,
    p99: 100,
  });
  yield bounded({ what: `hand-over by close(), ${named(timing)}`, unit: "ms", values: closed }, {
    median: 20,
    p99: 100,
  });
  yield zero(`  two leaders at once, ${named(timing)}`, "ms", doubled);
}

/** Measures graceful handovers. */
export const HAND_OVER: Section = {
  name: "hand-over",
  about: "3 processes; the leader resigns, and later closes and joins again",
  async *run(effort): AsyncGenerator<Figure> {
    const runs = [[DEFAULT_TIMING, effort.samples(30, 6)], [QUICK_TIMING, effort.samples(60, 6)]] as const;
    for (const [timing, times] of effort.variants(runs)) yield* resignations(timing, times);
  },
};

/** Cold start targets in ms, with the full quarantine and with "until-idle". */
const COLD_STARTS = [
  { quarantine: undefined, within: ({ interval, timeout }: Timing) => timeout + 2 * interval },
  { quarantine: "until-idle", within: ({ interval }: Timing) => 2 * interval },
] as const;

async function coldStarts(
  timing: Timing,
  { quarantine, within }: (typeof COLD_STARTS)[number],
  count: number,
  times: number,
): Promise<Figure> {
  const values: number[] = [];
  await withProcesses({ ...timing, count, quarantine }, async (cluster) => {
    for (let time = 0; time < times; time++) {
      await cluster.watch();
      const joined = await cluster.joinAll();
      const leader = await cluster.agreed();
      const { members } = await cluster.record();
      const lastUp = Math.max(...joined.map(({ ready }) => ready));
      // Use each member's last leader event, so that an immediately replaced leader adds to the time.
      const heard = [...members.values()].map(({ happenings }) =>
        happenings.findLast(({ type, id }) => type === "leader" && id === leader.id)?.at ?? NaN
      );
      values.push(Math.max(...heard) - lastUp);
      await cluster.leaveAll();
    }
  });
  const how = quarantine === undefined ? "" : `, quarantine ${quarantine}`;
  const what = `cold start of ${count} to one agreed leader, ${named(timing)}${how}`;
  return bounded({ what, unit: "ms", values }, { most: within(timing) });
}

/** All members start at once. */
export const COLD_START: Section = {
  name: "cold-start",
  about: "all members join at once; counted from the last one's `ready` until all know the same leader",
  async *run(effort): AsyncGenerator<Figure> {
    for (const start of COLD_STARTS) {
      for (const timing of effort.variants([DEFAULT_TIMING, QUICK_TIMING])) {
        for (const count of effort.variants([3, 5])) {
          yield await coldStarts(timing, start, count, effort.samples(20, 4));
        }
      }
    }
  },
};
