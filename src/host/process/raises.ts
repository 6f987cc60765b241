/**
 * Notices when the program raises a signal, which means that it sends the signal to its own process.
 *
 * This module observes the calls of `kill`, because a signal listener would not be enough. A listener cannot tell a
 * raise from a second signal by the user, and the runtime drops a raised signal that is still pending when the last
 * listener is removed.
 *
 * @module
 */

import process from "node:process";
import { builtin } from "../../base/builtin.ts";
import { IS_DENO } from "../../base/runtime.ts";
import { observe } from "./observe.ts";

/** Calls `onRaise` just before the program raises a signal. Returns a function that stops this. */
export function observeRaises(onRaise: (name: string) => void): () => void {
  const onKill = (pid: unknown, signal: unknown = "SIGTERM"): void => {
    const { signals } = builtin("node:os").constants;
    const [name] = Object.entries(signals).find((entry) => entry.some((each) => each === signal)) ?? [];
    if (name !== undefined && reachesSelf(Number(pid))) onRaise(name);
  };
  const owners = IS_DENO ? [process, Object(globalThis).Deno] : [process];
  const stops = owners.map((owner) => observe(owner, "kill", onKill));
  return () => stops.forEach((stop) => stop());
}

/**
 * Whether `kill(pid)` reaches this process. Zero stands for this process's group. The negative of its own pid names a
 * group only if this process leads one, which sending signal 0 tests.
 */
function reachesSelf(pid: number): boolean {
  if (pid !== -process.pid) return pid === process.pid || pid === 0;
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
