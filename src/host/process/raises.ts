/**
 * Notices when the program raises a signal, which means that it sends the signal to its own process.
 *
 * A listener alone could not do that. It cannot tell a raise from a second signal by the user, and the runtime drops
 * a raised signal that is still pending when the last listener is removed.
 *
 * @module
 */

import process from "node:process";
import { builtin } from "../../base/builtin.ts";
import { observe } from "./observe.ts";

/** Calls `onRaise` just before the program raises a signal, until the result is called. */
export function observeRaises(onRaise: (name: string) => void): () => void {
  const onKill = (pid: unknown, signal: unknown = "SIGTERM"): void => {
    // Zero and a negative pid stand for a process group, which includes this process.
    if (![process.pid, -process.pid, 0].includes(Number(pid))) return;
    const { signals } = builtin("node:os").constants;
    for (const [name, number] of Object.entries(signals)) if (signal === name || signal === number) onRaise(name);
  };
  const owners = "Deno" in globalThis ? [process, Object(globalThis).Deno] : [process];
  const stops = owners.map((owner) => observe(owner, "kill", onKill));
  return () => stops.forEach((stop) => stop());
}
