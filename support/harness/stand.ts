/**
 * Runs a temporary cluster of processes and measures the effect of disrupting its leader.
 *
 * @module
 */

import { type ClusterRecord, type ClusterSettings, ProcessCluster } from "./process_cluster.ts";
import { sleep } from "./waiting.ts";
import type { MemberProcess } from "./member_process.ts";

/** Heartbeat and lease, in ms. */
export interface Timing {
  readonly interval: number;
  readonly timeout: number;
}

/** The library's default timing. */
export const DEFAULT_TIMING: Timing = { interval: 200, timeout: 1000 };
/** A faster timing. */
export const QUICK_TIMING: Timing = { interval: 50, timeout: 250 };
/** The fastest timing that the documentation recommends. */
export const FAST_TIMING: Timing = { interval: 20, timeout: 100 };

/** Formats a timing for a figure's label. */
export function named({ interval, timeout }: Timing): string {
  return `${interval}/${timeout}`;
}

/** Runs `use` with a cluster of processes and always stops it afterwards. */
export async function withProcesses<Result>(
  settings: Partial<ClusterSettings> & Timing,
  use: (cluster: ProcessCluster) => Promise<Result>,
): Promise<Result> {
  const cluster = await ProcessCluster.start({
    count: 3,
    stallTimeout: 10_000,
    sampleEvery: 1,
    statusEvery: 0,
    ...settings,
  });
  try {
    return await use(cluster);
  } finally {
    await cluster.end();
  }
}

/** The result of displacing a leader. */
export interface Displacement {
  readonly leader: MemberProcess;
  readonly successor: MemberProcess;
  readonly record: ClusterRecord;
  /** Time from the fault until another member first reported leading, in ms. */
  readonly failover: number;
}

/**
 * Disrupts the leader at a random point in its interval and waits for a successor. `deed` returns the time of the
 * fault.
 */
export async function displace(
  cluster: ProcessCluster,
  deed: (leader: MemberProcess) => Promise<number>,
): Promise<Displacement> {
  const before = await cluster.agreed();
  await cluster.watch();
  await sleep(Math.random() * cluster.settings.interval);
  const leader = cluster.leader() ?? before;
  const token = leader.status?.token;
  const at = await deed(leader);
  const successor = await cluster.successor(leader, token);
  const record = await cluster.record();
  const first = Math.min(
    ...record.beliefs.filter(({ member, from }) => member !== leader.id && from >= at).map(({ from }) => from),
  );
  return { leader, successor, record, failover: first - at };
}

/** Pauses the whole process, threads and all. */
export async function pause(
  cluster: ProcessCluster,
  leader: MemberProcess,
): Promise<{ at: number; firstAnswer: boolean }> {
  leader.signal("SIGSTOP");
  const at = cluster.clock.now();
  await sleep(3 * cluster.settings.timeout);
  leader.signal("SIGCONT");
  await sleep(cluster.settings.interval);
  const { firstAnswers } = await leader.ask({ name: "record" });
  // Use the longest pause, because the machine itself may also have stalled briefly.
  const longest = [...firstAnswers].sort((one, other) => other.pause - one.pause)[0];
  return { at, firstAnswer: longest?.leads ?? true };
}

/** Counts the recorded events of a type. */
export function countHappenings(record: ClusterRecord, type: "elected" | "resigned" | "removed"): number {
  return [...record.members.values()].reduce(
    (total, { happenings }) => total + happenings.filter((happening) => happening.type === type).length,
    0,
  );
}
