/**
 * Load from wrk. A client in JavaScript would be slower than the servers.
 *
 * @module
 */

import { capture } from "../../../support/base/process.ts";
import { meter } from "../peers/usage.ts";
import { UnavailableError } from "../unavailable.ts";
import type { Replica, Settings } from "./shop.ts";

const REPORT = `function done(summary, latency)
  local e = summary.errors
  print(summary.requests - e.status, summary.duration, e.connect + e.read + e.write + e.status, latency:percentile(50))
end`;

/** What to send. */
export interface Load {
  /** It is rounded up to whole seconds. */
  readonly ms: number;
  readonly connections?: number;
}

/** How a replica has taken it. */
export interface Served {
  /** Successful requests a second. */
  readonly rate: number;
  readonly failed: number;
  /** The median, in ms. */
  readonly latency: number;
  /** The replica's ms of CPU a second. */
  readonly cpu: number;
}

/** Throws an UnavailableError unless wrk is installed. It exits with 1 even for `--version`. */
export async function wantWrk(): Promise<void> {
  if (!(await capture("wrk", ["--version"])).stdout.startsWith("wrk")) {
    throw new UnavailableError("wrk is not installed");
  }
}

/** Sends requests as fast as the replica answers them. */
export async function wrk({ folder, enter = [] }: Settings, replica: Replica, load: Load): Promise<Served> {
  const { ms, connections = 32 } = load;
  const script = `${folder}/wrk.lua`;
  await Deno.writeTextFile(script, REPORT);
  const flags = ["-t1", `-c${connections}`, `-d${Math.ceil(ms / 1000)}`, "-s", script];
  const [program, ...args] = [...enter, "wrk", ...flags, `http://${replica.address}`];
  const cpu = meter(replica.pid);
  const { ok, stdout, stderr } = await capture(program!, args);
  if (!ok) throw new Error(`wrk has failed: ${stdout}${stderr}`);
  const [count, micros, failed, latency] = stdout.trim().split("\n").at(-1)!.split("\t").map(Number);
  return { rate: 1e6 * count! / micros!, failed: failed!, latency: latency! / 1000, cpu: cpu() };
}
