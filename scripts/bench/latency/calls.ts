/**
 * Latency seen by the application: leadership checks, import and startup.
 *
 * @module
 */

import { Democracy, type Election } from "../../../mod.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { capture } from "../../../support/base/process.ts";
import { bounded, type Figure, type Section } from "../figure.ts";

/** A round is shorter than a time slice, so that other processes do not move the median. */
const CALLS = 2000;
const ELECTIONS = 1000;
const WARM_UP_ROUNDS = 300;
/** A lease that outlasts a stalled machine, without the wait of a cold start. */
const PATIENT = { timeout: 60_000, stallTimeout: 60_000, quarantine: "until-idle" } as const;

/** Returns the ns per call for each round. */
function timeCalls(election: Pick<Election, "isLeader">, rounds: number): number[] {
  const values: number[] = [];
  for (let round = -WARM_UP_ROUNDS; round < rounds; round++) {
    let yes = 0;
    const begun = performance.now();
    for (let call = 0; call < CALLS; call++) if (election.isLeader()) yes += 1;
    const took = performance.now() - begun;
    if (yes !== 0 && yes !== CALLS) throw new Error("The leader changed during the measurement");
    if (round >= 0) values.push(took / CALLS * 1e6);
  }
  return values;
}

/** Measures `isLeader()`. */
export const CALL: Section = {
  name: "call",
  about: `isLeader() in a loop of ${CALLS} calls, by a member that leads and by one that does not`,
  async *run(effort): AsyncGenerator<Figure> {
    const rounds = effort.samples(4000, 1000);
    const [source = "", absent = ""] = await freeAddresses(2);
    await using leader = new Democracy({ source: "127.0.0.1:0", peers: [], broadcast: false, ...PATIENT });
    await leader.lead(() => {});
    const limit = { median: 200 };
    yield bounded({ what: "isLeader() of the leader", unit: "ns", values: timeCalls(leader, rounds) }, limit);
    await using other = new Democracy({ source, peers: [source, absent], broadcast: false });
    await other.ready;
    yield bounded({ what: "isLeader() of another", unit: "ns", values: timeCalls(other, rounds) }, limit);
    const named = Array.from({ length: effort.size(ELECTIONS) }, (_, index) => leader.election(`shard-${index}`));
    await Promise.all(named.map((election) => election.lead(() => {})));
    const values = timeCalls(named.at(-1)!, rounds);
    yield bounded({ what: `isLeader() in one of ${named.length} named elections`, unit: "ns", values }, limit);
  },
};

/** Measures the time from a fresh process to `ready`. */
export const START: Section = {
  name: "start",
  about: "a fresh Deno process each time: import, construction, ready, and the lead of a cluster of one",
  async *run(effort): AsyncGenerator<Figure> {
    const probes: Record<string, number>[] = [];
    for (let time = 0; time < effort.samples(15, 4); time++) {
      const args = ["run", "--quiet", "--allow-net", "--allow-read", "scripts/bench/latency/start_probe.ts"];
      const { ok, stdout, stderr } = await capture(Deno.execPath(), args, { timeout: 60_000 });
      if (!ok) throw new Error(`A process could not start a member\n${stderr}`);
      probes.push(JSON.parse(stdout));
    }
    const figure = (what: string, key: string) =>
      bounded({ what, unit: "ms", values: probes.map((probe) => probe[key] ?? NaN) }, {});
    yield figure("import", "import");
    yield figure("new Democracy(), the call", "construct");
    yield figure("new Democracy() to ready", "ready");
    yield figure("new Democracy() to lead, cluster of one", "lead");
    yield figure("close()", "close");
  },
};
