/**
 * Runs a cluster across several processes to measure per-member cost.
 *
 * @module
 */

import { freeAddresses } from "../../harness/addresses.ts";
import { sleep } from "../../harness/waiting.ts";
import { capture } from "../../harness/process.ts";
import { CrowdProcess } from "./crowd_process.ts";
import type { CrowdMemory, CrowdUsage, CrowdView } from "./crowd_protocol.ts";

/** Settings of one measurement. */
export interface MeasureSettings {
  readonly members: number;
  /** The maximum number of processes. Each has at least one member. */
  readonly processes: number;
  readonly interval: number;
  readonly timeout: number;
  /** The warm-up after agreement and the measurement window, in ms. */
  readonly warmUp: number;
  readonly window: number;
  /** Time allowed for cluster formation, in ms. */
  readonly patience: number;
}

/** Steady-state cost per member at one cluster size. */
export interface Measurement {
  readonly members: number;
  readonly processes: number;
  /** Time until all members saw each other and one leader, in ms. Undefined on timeout. */
  readonly formation: number | undefined;
  /** Send rates per second, for each follower and for the leader. */
  readonly packets: readonly number[];
  readonly bytes: readonly number[];
  readonly leaderPackets: number;
  readonly leaderBytes: number;
  /** CPU ms per second per member. */
  readonly cpu: number;
  /** Cores that all members together kept busy. */
  readonly cores: number;
  /** System load before the run. Competing load can also make a size fail. */
  readonly load: number;
  /** Removals of live members, and the fraction of datagrams lost. */
  readonly removals: number;
  readonly lost: number;
  /** Bytes of state per member, measured in a simulation. */
  readonly state: number;
  /** Heap and resident bytes added per member. */
  readonly heap: number;
  readonly rss: number;
}

const LOOK_EVERY = 250;
/** Timeout for simulating a cluster to its steady state, in ms. */
const PROBE_LIMIT = 600_000;

/** Measures one size. Always stops the processes. */
export async function measure(settings: MeasureSettings): Promise<Measurement> {
  const state = await stateOf(settings.members);
  const count = Math.min(settings.processes, settings.members);
  const crowds = Array.from({ length: count }, (_, index) => new CrowdProcess(`process ${index + 1}`));
  try {
    return { ...await watch(settings, crowds), state };
  } finally {
    await Promise.all(crowds.map((crowd) => crowd.end()));
  }
}

async function watch(settings: MeasureSettings, crowds: readonly CrowdProcess[]): Promise<Omit<Measurement, "state">> {
  const { members, interval, timeout, warmUp, window, patience } = settings;
  const memory = (): Promise<CrowdMemory[]> => Promise.all(crowds.map((crowd) => crowd.ask({ name: "memory" })));
  const usage = (): Promise<CrowdUsage[]> => Promise.all(crowds.map((crowd) => crowd.ask({ name: "usage" })));
  const look = (): Promise<CrowdView[]> => Promise.all(crowds.map((crowd) => crowd.ask({ name: "look" })));
  const load = Deno.loadavg()[0] ?? NaN;
  const empty = await memory();
  const peers = await freeAddresses(members);
  const cluster = crypto.randomUUID();
  const begun = performance.now();
  await Promise.all(crowds.map((crowd, index) => {
    const sources = peers.filter((_, place) => place % crowds.length === index);
    return crowd.ask({ name: "join", settings: { sources, peers, cluster, interval, timeout } });
  }));
  const leader = await agreement(look, members, begun + patience);
  const formation = leader === undefined ? undefined : performance.now() - begun;
  if (leader !== undefined) await sleep(warmUp);
  const seen = await look();
  const before = await usage();
  await sleep(window);
  const after = await usage();
  const removals = total(await look(), ({ removals }) => removals) - total(seen, ({ removals }) => removals);
  return {
    members,
    processes: crowds.length,
    load,
    formation,
    removals,
    ...trafficOf(before, after, leader),
    ...costOf(before, after, members),
    ...growth(empty, await memory(), members),
  };
}

async function stateOf(members: number): Promise<number> {
  const script = "scripts/simulate/scale/memory_probe.ts";
  const args = ["run", "--quiet", "--allow-read", "--v8-flags=--expose-gc", script, String(members)];
  const { ok, stdout, stderr } = await capture(Deno.execPath(), args, { timeout: PROBE_LIMIT });
  if (!ok) throw new Error(`Cannot measure the state size of ${members} members\n${stderr}`);
  return JSON.parse(stdout).bytes;
}

/** Waits until all members see each other and one leader. Returns its id, or undefined at `end`. */
async function agreement(look: () => Promise<CrowdView[]>, members: number, end: number): Promise<string | undefined> {
  while (performance.now() < end) {
    const views = await look();
    const leaders = new Set(views.flatMap(({ leaders }) => leaders));
    const [leader] = leaders;
    if (views.every(({ fewest }) => fewest === members) && leaders.size === 1 && typeof leader === "string") {
      return leader;
    }
    await sleep(LOOK_EVERY);
  }
  return undefined;
}

type Traffic = Pick<Measurement, "packets" | "bytes" | "leaderPackets" | "leaderBytes" | "lost">;

function trafficOf(
  before: readonly CrowdUsage[],
  after: readonly CrowdUsage[],
  leader: string | undefined,
): Traffic {
  const members = after.flatMap((usage, index) => {
    const base = before[index] ?? usage;
    const seconds = (usage.at - base.at) / 1000;
    return usage.members.map((member, place) => {
      const start = base.members[place] ?? member;
      const [sent, received] = [member.sent - start.sent, member.received - start.received];
      return {
        id: member.id,
        sent,
        received,
        rate: sent / seconds,
        bytes: (member.bytesSent - start.bytesSent) / seconds,
      };
    });
  });
  const others = members.filter(({ id }) => id !== leader);
  const chief = members.find(({ id }) => id === leader);
  return {
    packets: others.map(({ rate }) => rate),
    bytes: others.map(({ bytes }) => bytes),
    leaderPackets: chief?.rate ?? NaN,
    leaderBytes: chief?.bytes ?? NaN,
    // The processes' windows are not aligned, so received can slightly exceed sent.
    lost: Math.max(0, 1 - total(members, ({ received }) => received) / total(members, ({ sent }) => sent)),
  };
}

function costOf(
  before: readonly CrowdUsage[],
  after: readonly CrowdUsage[],
  members: number,
): Pick<Measurement, "cpu" | "cores"> {
  const cores = total(
    after.map((usage, index) => {
      const base = before[index] ?? usage;
      return (usage.cpu - base.cpu) / (usage.at - base.at);
    }),
    (share) => share,
  );
  return { cores, cpu: cores * 1000 / members };
}

function growth(
  empty: readonly CrowdMemory[],
  full: readonly CrowdMemory[],
  members: number,
): Pick<Measurement, "heap" | "rss"> {
  const grown = (read: (memory: CrowdMemory) => number): number => (total(full, read) - total(empty, read)) / members;
  return { heap: grown(({ heap }) => heap), rss: grown(({ rss }) => rss) };
}

function total<Item>(items: readonly Item[], read: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + read(item), 0);
}
