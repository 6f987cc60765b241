/**
 * Whether replicas that live within a CPU limit come back after a common pause.
 *
 * @module
 */

import { fileURLToPath } from "node:url";
import { missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";
import type { Effort } from "../effort.ts";
import { bounded, type Figure, type Section } from "../figure.ts";
import { entriesFor, peerPackages, wantProgram } from "../peers/installs.ts";
import { Rival, type Status } from "../peers/rival.ts";
import { Interruption } from "../../../support/harness/interruption.ts";
import { UnavailableError } from "../unavailable.ts";
import { Quota } from "./quota.ts";

interface Load {
  readonly millicores: number;
  readonly thread: "busy" | "idle";
  readonly schedules: number;
  readonly shards?: number;
}

/** The seconds without a leader, the datagrams a second of all replicas, and the shards that they own at its end. */
interface Stretch {
  readonly vacant: number;
  readonly rate: number;
  readonly owned: number;
}

const LOADS: readonly Load[] = [
  { millicores: 100, thread: "busy", schedules: 100 },
  { millicores: 100, thread: "idle", schedules: 100 },
  { millicores: 50, thread: "busy", schedules: 36 },
  { millicores: 100, thread: "busy", schedules: 0 },
  { millicores: 50, thread: "busy", schedules: 0 },
  { millicores: 250, thread: "idle", schedules: 0, shards: 1000 },
];
const REPLICA = fileURLToPath(new URL("member.mjs", import.meta.url));
/** In ms, in their order. The start has no limit. */
const PHASES = { start: 20_000, calm: 20_000, pause: 2000, recovery: 30_000, after: 30_000 };
/** The seconds without a leader, and the factor by which one calm rate may exceed another. */
const TOLERATED = { vacant: 5, rate: 1.25 };

/** Measures the time without a leader, and the traffic. */
export const CPU_LIMIT: Section = {
  name: "cpu-limit",
  about: "three replicas in Node on Postgres, each with a CPU limit of its own, all pause for 2 s",
  async *run(effort): AsyncGenerator<Figure> {
    const lack = await missingServer("postgres");
    if (lack !== undefined) throw new UnavailableError(lack);
    await wantProgram("node");
    using interruption = new Interruption();
    for (const load of effort.variants(LOADS, LOADS.slice(0, 1))) {
      const [calm, recovery, after] = await play(load, effort, interruption.signal).finally(() => {
        if (interruption.exitCode !== undefined) Deno.exit(interruption.exitCode);
      });
      const work = load.shards === undefined ? `${load.schedules} schedules` : `${load.shards} shards`;
      const title = `${load.millicores}m, ${load.thread}, ${work}`;
      const figure = (what: string, unit: string, value: number, most?: number): Figure =>
        bounded({ what: `${title}: ${what}`, unit, values: [value] }, { most });
      yield figure("no leader before", "s", calm.vacant, 0);
      yield figure("no leader after", "s", recovery.vacant + after.vacant, TOLERATED.vacant);
      yield figure("datagrams before", "/s", calm.rate);
      yield figure("datagrams from 30 s after", "/s", after.rate, Math.ceil(TOLERATED.rate * calm.rate));
      if (load.shards !== undefined) yield figure("no owner 30 s after", "shards", load.shards - recovery.owned, 0);
    }
  },
};

async function play(load: Load, effort: Effort, signal: AbortSignal): Promise<[Stretch, Stretch, Stretch]> {
  await using stack = new AsyncDisposableStack();
  const quotas = Array.from({ length: 3 }, () => stack.use(new Quota(load.millicores)));
  const { url } = stack.use(await startPostgres());
  const [schedules, shards] = [effort.size(load.schedules), load.shards ?? 0];
  const args = [
    REPLICA,
    JSON.stringify({ ...await entriesFor("Node"), packages: await peerPackages(), url, schedules, shards }),
  ];
  const replicas = quotas.map(() => stack.use(new Rival({ program: "node", args })));
  const pass = (ms: number): Promise<Stretch> => watch(replicas, effort.ms(ms), signal);
  await Promise.all(replicas.map((replica) => replica.started()));
  await until("a replica leads", () => replicas.some(({ leads }) => leads), PHASES.start);
  await pass(PHASES.start);
  for (const [index, replica] of replicas.entries()) {
    quotas[index]!.confine(replica.pid);
    if (load.thread === "busy") await replica.ask("work");
  }
  const calm = await pass(PHASES.calm);
  for (const replica of replicas) replica.signal("SIGSTOP");
  await sleep(PHASES.pause);
  for (const replica of replicas) replica.signal("SIGCONT");
  return [calm, await pass(PHASES.recovery), await pass(PHASES.after)];
}

async function watch(replicas: readonly Rival[], ms: number, signal: AbortSignal): Promise<Stretch> {
  // A starved replica answers late, and the time without a leader must not wait for that.
  const [first, vacant] = await Promise.all([totalsOf(replicas), vacancyOf(replicas, ms, signal)]);
  const last = await totalsOf(replicas);
  return { vacant: vacant / 1000, rate: 1000 * (last.sent - first.sent) / (last.at - first.at), owned: last.shards };
}

async function totalsOf(replicas: readonly Rival[]): Promise<Required<Status> & { readonly at: number }> {
  const statuses = await Promise.all(replicas.map((replica) => replica.status()));
  const total = (field: keyof Status): number => statuses.reduce((sum, status) => sum + (status[field] ?? 0), 0);
  return { sent: total("sent"), shards: total("shards"), at: performance.now() };
}

async function vacancyOf(replicas: readonly Rival[], ms: number, signal: AbortSignal): Promise<number> {
  let vacant = 0;
  for (let at = performance.now(), end = at + ms; at < end; at = performance.now()) {
    await sleep(20);
    signal.throwIfAborted();
    if (!replicas.some(({ leads }) => leads)) vacant += performance.now() - at;
  }
  return vacant;
}
