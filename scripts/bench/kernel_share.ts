/**
 * Samples the kernel's share of CPU time with `perf`. The split in `/proc` is no use for members: it is sampled at clock
 * ticks, and heartbeats keep in step with those.
 *
 * @module
 */

import { capture } from "../harness/process.ts";

/** Samples per second of CPU time. A prime rate avoids aliasing with periodic work. */
const FREQUENCY = 1999;

/** Returns the share of kernel addresses in a list of hexadecimal ones, or NaN if it is empty. */
export function kernelShareOf(addresses: string): number {
  const all = addresses.match(/\S+/g) ?? [];
  return all.filter((address) => /^ff[\da-f]{14}$/.test(address)).length / all.length;
}

/** Watches processes for `ms`. Resolves with NaN if `perf` is missing or may not sample the kernel. */
export async function kernelShare(pids: readonly number[], ms: number): Promise<number> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_perf_" });
  try {
    const flags = ["--no-buildid", "--event=cpu-clock:uk", `--freq=${FREQUENCY}`, `--pid=${pids.join()}`];
    const file = `${folder}/perf.data`;
    const { ok } = await capture("perf", ["record", ...flags, `--output=${file}`, "sleep", String(ms / 1000)]);
    if (!ok) return NaN;
    // Without permission, perf falls back to sampling user code only.
    return kernelShareOf((await capture("perf", ["script", `--input=${file}`, "--fields=ip"])).stdout) || NaN;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}
