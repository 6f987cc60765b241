/**
 * Measures garbage per datagram in the library and in the sockets.
 *
 * @module
 */

import { capture } from "../../harness/process.ts";

/**
 * V8 flags that prevent collections during a measurement. They also stop background compilation, whose timing would
 * decide how much of the code is optimized.
 */
export const GARBAGE_FLAGS = "--expose-gc,--min-semi-space-size=128,--max-semi-space-size=128,--single-threaded";

/** Probe timeout in ms. */
const LIMIT = 300_000;

/** Bytes allocated on the V8 heap per datagram. Off-heap allocations are excluded. */
export interface Garbage {
  /** The core and the codec, including amortized per-interval work. */
  readonly library: number;
  /** The same with encryption. Nearly all of it comes from node:crypto. */
  readonly sealed: number;
  /** A bare node:dgram that receives a datagram and sends one. */
  readonly sockets: number;
}

/** Measures garbage in a subprocess, with this many members in steady state. */
export async function garbageOf(members: number): Promise<Garbage> {
  const script = "scripts/bench/scale/garbage_probe.ts";
  const flags = ["--allow-env", "--allow-read", "--allow-net=127.0.0.1", `--v8-flags=${GARBAGE_FLAGS}`];
  const { ok, stdout, stderr } = await capture(Deno.execPath(), ["run", "--quiet", ...flags, script, String(members)], {
    timeout: LIMIT,
  });
  if (!ok) throw new Error(`Cannot measure the garbage per datagram\n${stderr}`);
  return JSON.parse(stdout);
}

/** Summarizes and compares the results. */
export function tellGarbage({ library, sealed, sockets }: Garbage): string {
  return `A datagram leaves ${library.toFixed(0)} bytes of garbage in the library, and ${sockets.toFixed(0)} in ` +
    `the sockets, ${(sockets / library).toFixed(0)} times as much; with a secret ${
      sealed.toFixed(0)
    }, nearly all of it ` +
    "by node:crypto";
}
