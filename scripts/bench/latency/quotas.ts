/**
 * Leases under small CPU limits.
 *
 * @module
 */

import type { Answers } from "../../harness/protocol.ts";
import { named, type Timing, withProcesses } from "../../harness/stand.ts";
import { CpuGroup } from "./cpu_group.ts";
import { bounded, type Figure, type Section } from "../report/figure.ts";

const MILLICORES = [50, 100, 200];
const TIMEOUTS = [100, 250, 1000, 2500];
/** A setting ends early after this many lost leases. */
const LOSSES = 5;
/** Time allowed for a throttled member to reply, in ms. */
const PATIENCE = 60_000;

/** Keeps one leader after another busy for up to `ms` each, until `ms` have passed in all. */
async function trials(timing: Timing, millicores: number, ms: number): Promise<Answers["work"][]> {
  using stack = new DisposableStack();
  return await withProcesses({ ...timing, sampleEvery: 0 }, async (cluster) => {
    const groups = cluster.members.map(({ pid }) => {
      const group = stack.use(new CpuGroup());
      group.add(pid);
      return group;
    });
    await cluster.joinAll();
    const results: Answers["work"][] = [];
    for (let total = 0; total < ms && results.length < LOSSES;) {
      const leader = await cluster.settled();
      for (const group of groups) group.limit(millicores);
      const result = await leader.ask({ name: "work", ms }, ms + PATIENCE);
      // Under a limit that is too small, the members might never agree again.
      for (const group of groups) group.limit(Infinity);
      results.push(result);
      total += result.held;
    }
    return results;
  });
}

async function holding(timing: Timing, millicores: number, ms: number): Promise<Figure> {
  const results = await trials(timing, millicores, ms);
  const lost = results.filter(({ margin }) => margin === 0).length;
  const margin = Math.min(...results.map(({ margin }) => margin));
  return bounded({
    what: `lease held at ${millicores} millicores, ${named(timing)}`,
    unit: "s",
    values: results.map(({ held }) => held / 1000),
    note: lost > 0
      ? `lost in ${lost} of ${results.length} trials`
      : `never lost, at least ${margin.toFixed(0)} ms left`,
  }, {});
}

/** Each member has its own CPU limit, and the leader's main thread uses all of it. */
export const QUOTAS: Section = {
  name: "quotas",
  about: "3 processes with a CPU limit each; the leader's main thread computes for up to 60 s (quick: 10 s)",
  async *run(effort): AsyncGenerator<Figure> {
    for (const timeout of effort.variants(TIMEOUTS)) {
      const timing = effort.timing({ interval: timeout / 5, timeout });
      const runs = effort.variants(MILLICORES).map((millicores) =>
        holding(timing, millicores, effort.ms(60_000, 10_000))
      );
      // Every run must remove its groups, even if another fails.
      await Promise.allSettled(runs);
      yield* runs;
    }
  },
};
