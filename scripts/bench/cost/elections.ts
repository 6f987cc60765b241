/**
 * Compares the cost of many elections over one membership with the cost of one.
 *
 * @module
 */

import type { ProcessCluster } from "../../../support/harness/process_cluster.ts";
import type { MemberProcess } from "../../../support/harness/member_process.ts";
import type { Usage } from "../../../support/harness/protocol.ts";
import { DEFAULT_TIMING, withProcesses } from "../../../support/harness/stand.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import type { Effort } from "../effort.ts";
import { bounded, type Figure, type Section } from "../figure.ts";

const COUNTS = [1, 10, 100, 1000];
const MEMBERS = 3;
/** Maximum wait for all elections to have a leader, in ms. */
const LIMIT = 30_000;
const MEBIBYTE = 2 ** 20;
/** Time allowed for rebalancing, in ms. */
const SETTLING = 5000;

/** The metrics measured for each number of elections. */
const MEASURES = [
  { name: "packets", what: "packets sent", unit: "/s" },
  { name: "bytes", what: "bytes sent", unit: "/s" },
  { name: "cpu", what: "CPU of a process", unit: "ms/s" },
  { name: "rss", what: "RSS of a process", unit: "MiB" },
  { name: "elected", what: "all led from the start", unit: "ms" },
  { name: "fullest", what: "the busiest member relative to the mean", unit: "x" },
  { name: "handedOver", what: "all led again after close()", unit: "ms" },
  { name: "failedOver", what: "all led again after a crash", unit: "ms" },
] as const;

/** The raw values for one number of elections. */
type ElectionCosts = { readonly elections: number } & Record<typeof MEASURES[number]["name"], readonly number[]>;

/** Returns the ms from `at` until these members lead all elections. */
async function allLed(members: readonly MemberProcess[], elections: number, at: number): Promise<number> {
  for (const end = performance.now() + LIMIT; performance.now() < end;) {
    const answers = await Promise.all(members.map((member) => member.ask({ name: "leads" })));
    const led = answers.reduce((sum, { led }) => sum + led, 0);
    if (led === elections) return Math.max(0, ...answers.map(({ electedAt = at }) => electedAt - at));
    // The members record the time themselves. Asking often would only slow them down.
    await sleep(200);
  }
  throw new Error(`Not all of ${elections} elections had a leader within ${LIMIT} ms`);
}

/** Returns the member that leads the most elections, and the others. */
async function leaderOfMost({ members }: ProcessCluster): Promise<[MemberProcess, MemberProcess[]]> {
  const shares = await Promise.all(members.map((member) => member.ask({ name: "leads" })));
  const most = Math.max(...shares.map(({ led }) => led));
  const first = members[shares.findIndex(({ led }) => led === most)]!;
  return [first, members.filter((member) => member !== first)];
}

async function usages(cluster: ProcessCluster): Promise<Usage[]> {
  return await Promise.all(cluster.members.map((member) => member.ask({ name: "usage" })));
}

/** Runs `use` once all elections have leaders and have settled. `elected` is the ms until all had leaders. */
function withElections<Result>(
  elections: number,
  effort: Effort,
  use: (cluster: ProcessCluster, elected: number) => Promise<Result>,
): Promise<Result> {
  return withProcesses({ ...DEFAULT_TIMING, count: MEMBERS, sampleEvery: 0 }, async (cluster) => {
    await cluster.joinAll();
    await cluster.agreed();
    const started = await Promise.all(cluster.members.map((member) => member.ask({ name: "stand", elections })));
    const elected = await allLed(cluster.members, elections, Math.min(...started.map(({ at }) => at)));
    await sleep(effort.ms(SETTLING));
    return await use(cluster, elected);
  });
}

/** Closes the member with the most leads. Returns the ms until the others lead every election. */
async function handOver(cluster: ProcessCluster, elections: number): Promise<number> {
  const [leaving, others] = await leaderOfMost(cluster);
  const { at } = await leaving.ask({ name: "leave" });
  return await allLed(others, elections, at);
}

async function measure(elections: number, effort: Effort): Promise<ElectionCosts> {
  const failedOver = await withElections(elections, effort, async (cluster) => {
    const [crashing, others] = await leaderOfMost(cluster);
    return [await allLed(others, elections, await cluster.crash(crashing))];
  });
  return await withElections(elections, effort, async (cluster, elected) => {
    await sleep(effort.ms(4 * SETTLING, 2 * SETTLING));
    const shares = await Promise.all(cluster.members.map((member) => member.ask({ name: "leads" })));
    const before = await usages(cluster);
    await sleep(effort.ms(20_000, 5000));
    const after = await usages(cluster);
    const rate = (read: (usage: Usage) => number): number[] =>
      after.map((usage, index) => (read(usage) - read(before[index]!)) / (usage.at - before[index]!.at) * 1000);
    return {
      elections,
      elected: [elected],
      fullest: [Math.max(...shares.map(({ led }) => led)) * MEMBERS / elections],
      packets: rate(({ stats }) => stats?.sent ?? 0),
      bytes: rate(({ stats }) => stats?.bytesSent ?? 0),
      cpu: rate(({ cpu }) => cpu),
      rss: after.map(({ rss }) => rss / MEBIBYTE),
      handedOver: [await handOver(cluster, elections)],
      failedOver,
    };
  });
}

/** Measures 1 to 1000 elections over one membership. */
export const ELECTIONS: Section = {
  name: "elections",
  about: "three members, 200/1000, with named elections besides the default one; per member and second",
  async *run(effort): AsyncGenerator<Figure> {
    const measured: ElectionCosts[] = [];
    for (const count of effort.variants(COUNTS)) {
      const costs = await measure(count, effort);
      measured.push(costs);
      for (const { name, what, unit } of MEASURES) {
        yield bounded({ what: `${count} elections: ${what}`, unit, values: costs[name] }, {});
      }
    }
    for (const name of ["packets", "bytes", "cpu"] as const) {
      const totals = measured.map((costs) => costs[name].reduce((sum, value) => sum + value));
      const what = `${measured.at(-1)!.elections} elections against one: ${name}`;
      const limit = name !== "cpu" || effort.isWarm ? { most: 1.2 } : {};
      yield bounded({ what, unit: "x", values: [totals.at(-1)! / totals[0]!] }, limit);
    }
  },
};

/** `close()` of a member with many leads. */
export const MANY_LEADS: Section = {
  name: "many-leads",
  about: "three members share 600 elections, and the one with the most leads closes",
  async *run(effort): AsyncGenerator<Figure> {
    const leads = effort.size(200);
    const elections = leads * MEMBERS;
    const values: number[] = [];
    while (values.length < effort.samples(9, 5)) {
      values.push(
        await withElections(
          elections,
          effort,
          (cluster) => sleep(effort.ms(SETTLING)).then(() => handOver(cluster, elections)),
        ),
      );
    }
    yield bounded({ what: `${leads} leads: all led again after close()`, unit: "ms", values }, { median: 100 });
  },
};
