/**
 * Measures how the `state` option affects restarts and hand-overs.
 *
 * @module
 */

import type { ProcessCluster } from "../../../support/harness/process_cluster.ts";
import { IN_DENO } from "../../../support/harness/member_process.ts";
import { DEFAULT_TIMING, displace, withProcesses } from "../../../support/harness/stand.ts";
import { bounded, type Figure, type Section } from "../figure.ts";

/** Closes all members and starts them again. Resolves to the ms from the last `ready` until all know the leader. */
async function restartAll(cluster: ProcessCluster): Promise<number> {
  await Promise.all(cluster.members.map((member) => member.ask({ name: "leave" })));
  for (const member of cluster.members) member.status = undefined;
  await cluster.watch();
  const joined = await cluster.joinAll();
  await cluster.agreed();
  const { members } = await cluster.record();
  const heard = [...members.values()].map(({ happenings }) => happenings.findLast(({ type }) => type === "leader")!.at);
  return Math.max(...heard) - Math.max(...joined.map(({ ready }) => ready));
}

async function* compare(stateFolder: string | undefined, times: number): AsyncGenerator<Figure> {
  const restarts: number[] = [];
  const handOvers: number[] = [];
  const launch = () => ({ ...IN_DENO, args: IN_DENO.args.toSpliced(-1, 0, "--allow-write") });
  await withProcesses({ ...DEFAULT_TIMING, stateFolder, launch }, async (cluster) => {
    await cluster.joinAll();
    for (let time = 0; time < times; time++) {
      await cluster.settled();
      const { failover } = await displace(cluster, async (leader) => (await leader.ask({ name: "resign" })).at);
      handOvers.push(failover);
      restarts.push(await restartAll(cluster));
    }
  });
  const { interval, timeout } = DEFAULT_TIMING;
  const [how, quarantine] = stateFolder === undefined ? ["without state", timeout] : ["with state", 0];
  yield bounded({ what: `restart of all to one agreed leader, ${how}`, unit: "ms", values: restarts }, {
    median: quarantine + 2 * interval,
  });
  yield bounded({ what: `hand-over by resign(), ${how}`, unit: "ms", values: handOvers }, { median: interval });
}

/** The same restarts and hand-overs without state files and with them. */
export const STATE: Section = {
  name: "state",
  about: "3 processes, without and with state files in the temporary directory; all close, and join again",
  async *run(effort): AsyncGenerator<Figure> {
    const folder = await Deno.makeTempDir();
    try {
      for (const stateFolder of [undefined, folder]) yield* compare(stateFolder, effort.samples(10, 3));
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
};
