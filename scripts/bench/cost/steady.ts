/**
 * A member's steady-state cost.
 *
 * @module
 */

import type { ProcessCluster } from "../../../support/harness/process_cluster.ts";
import { IN_DENO, type Launch } from "../../../support/harness/member_process.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import type { Usage } from "../../../support/harness/protocol.ts";
import { type Effort, WARM_UP } from "../effort.ts";
import { bounded, type Figure, type Section } from "../figure.ts";
import { DEFAULT_TIMING, withProcesses } from "../../../support/harness/stand.ts";

const COUNTS = [3, 10, 30];
/** Time allowed for all members to see each other on a busy machine, in ms. */
const START_LIMIT = 60_000;
const MEBIBYTE = 2 ** 20;

async function usages(cluster: ProcessCluster): Promise<Usage[]> {
  return await Promise.all(cluster.members.map((member) => member.ask({ name: "usage" })));
}

async function* steady(count: number, effort: Effort, witnessFolder?: string): AsyncGenerator<Figure> {
  const [warmUp, ms] = [effort.ms(WARM_UP, 10_000), effort.ms(20_000, 5_000)];
  const launch = (): Launch => ({
    ...IN_DENO,
    args: IN_DENO.args.toSpliced(-1, 0, "--allow-write", "--allow-sys=uid,hostname"),
  });
  const settings = { ...DEFAULT_TIMING, count, sampleEvery: 0, witnessFolder, launch };
  const [idle, before, after] = await withProcesses(settings, async (cluster) => {
    const idle = await usages(cluster);
    await cluster.joinAll();
    await cluster.agreed(START_LIMIT);
    await sleep(warmUp);
    const before = await usages(cluster);
    await sleep(ms);
    return [idle, before, await usages(cluster)];
  });
  const rate = (read: (usage: Usage) => number): number[] =>
    after.map((usage, index) => {
      const base = before[index] ?? usage;
      return (read(usage) - read(base)) / (usage.at - base.at) * 1000;
    });
  const what = (text: string): string => `${count} members${witnessFolder ? " with a witness" : ""}: ${text}`;
  const values = (what: string, unit: string, values: number[]) => ({ what, unit, values });
  yield bounded(values(what("packets sent"), "/s", rate(({ stats }) => stats?.sent ?? 0)), {});
  yield bounded(values(what("bytes sent"), "/s", rate(({ stats }) => stats?.bytesSent ?? 0)), {});
  const limit = count === 10 && effort.isWarm ? { most: 10 } : {};
  yield bounded(values(what("CPU of its process"), "ms/s", rate(({ cpu }) => cpu)), limit);
  const added = after.map(({ rss }, index) => (rss - (idle[index]?.rss ?? 0)) / MEBIBYTE);
  yield bounded(values(what("RSS added by joining"), "MiB", added), {});
}

/** The steady state. */
export const STEADY: Section = {
  name: "steady",
  about: "one process for each member, 200/1000; per member and second, after 4 minutes of warm-up (quick: 10 s)",
  async *run(effort): AsyncGenerator<Figure> {
    for (const count of effort.variants(COUNTS)) yield* steady(count, effort);
  },
};

/** The steady state of three members, with fixed voters and with a witness. */
export const WITNESS: Section = {
  name: "witness",
  about: "as steady, for three members with fixed voters and with the witness of local()",
  async *run(effort): AsyncGenerator<Figure> {
    const folder = await Deno.makeTempDir();
    try {
      for (const witnessFolder of [undefined, folder]) yield* steady(3, effort, witnessFolder);
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
};
