/**
 * Runs one member as a separate process. It takes JSON options as the first argument, reads commands from standard
 * input, and prints each event as a JSON line. It samples `isLeader()` every millisecond.
 *
 * @module
 */

import { createInterface } from "node:readline";
import process from "node:process";
import { Democracy } from "../../../mod.ts";
import type { Options } from "../../../mod.ts";
import { quiet } from "../../../support/harness/members.ts";

/** A line of a member's output. Times are in ms since the Unix epoch. */
export type Line =
  | { readonly type: "ready" | "added" | "removed" | "closed" }
  | { readonly type: "leader"; readonly id: string | null }
  | { readonly type: "elected"; readonly token: number }
  | { readonly type: "resigned"; readonly reason: string }
  /** `isLeader()` returned true for every sample from `first` to `last`. */
  | { readonly type: "led"; readonly first: number; readonly last: number }
  /** The result of `isLeader()` when the thread blocked, and at the first instruction afterwards. */
  | { readonly type: "unblocked"; readonly before: boolean; readonly after: boolean };

function say(line: Line): void {
  console.log(JSON.stringify(line));
}

function watch(democracy: Democracy): () => void {
  let led: { first: number; last: number } | undefined;
  const ask = (): void => {
    // Read the time first. If the process is paused between the two calls, the answer is newer than the timestamp.
    const at = Date.now();
    if (democracy.isLeader()) led = { first: led?.first ?? at, last: at };
    else if (led !== undefined) {
      say({ type: "led", ...led });
      led = undefined;
    }
  };
  const timer = setInterval(ask, 1);
  return (): void => {
    ask();
    clearInterval(timer);
    if (led !== undefined) say({ type: "led", ...led });
  };
}

async function main(options: Options): Promise<void> {
  const democracy = new Democracy({ ...options, logger: quiet });
  democracy.on("added", () => say({ type: "added" }));
  democracy.on("removed", () => say({ type: "removed" }));
  democracy.on("leader", (leader) => say({ type: "leader", id: leader?.id ?? null }));
  democracy.on("elected", ({ token }) => say({ type: "elected", token }));
  democracy.on("resigned", ({ reason }) => say({ type: "resigned", reason }));
  const unwatch = watch(democracy);
  await democracy.ready;
  say({ type: "ready" });
  for await (const line of createInterface({ input: process.stdin })) {
    const [order, ms] = line.split(" ");
    if (order === "close") break;
    if (order === "resign") await democracy.resign();
    if (order === "block") {
      const before = democracy.isLeader();
      // As a synchronous call does, this blocks the thread without taking a processor from the other tests.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(ms));
      const after = democracy.isLeader();
      say({ type: "unblocked", before, after });
    }
  }
  unwatch();
  await democracy.close();
  say({ type: "closed" });
}

if (import.meta.main) await main(JSON.parse(process.argv[2] ?? "{}"));
