/**
 * A watchdog that kills a hung test run and names the test.
 *
 * @module
 */

import { follow, type RunOptions, sayBeforeEnding } from "../../tests/support/harness/process.ts";
import { closingLine, sum, type Tally } from "../tally.ts";
import type { LiveReport } from "./live_report.ts";
import { lowerPriority } from "./priority.ts";

/** A run's time limits, in ms. */
export interface TimeLimits {
  /** Maximum time without a test or step starting or finishing. */
  readonly test: number;
  /** Maximum time until the first test. It covers downloads, type checks and builds. */
  readonly start: number;
}

/** Long enough for every test, even on a busy machine. */
export const TIME_LIMITS: TimeLimits = { test: 300_000, start: 600_000 };

/** The result of a test run. */
export interface TestRun {
  readonly tally: Tally;
  /** The names and files of the failed tests. */
  readonly failures: readonly string[];
}

/** Watchdog options. */
export interface Watching {
  readonly limits?: TimeLimits;
  /** Whether the program runs at a low priority. */
  readonly isBackground?: boolean;
  /** Receives output as it arrives. */
  readonly write: (text: string) => void;
  /** Called every minute with the run's current position. */
  readonly onWait?: (at: string) => void;
}

const MINUTE = 60_000;

/** Active and finished runs, kept to report partial results if an external timeout kills this process. */
const going = new Set<LiveReport>();
const gone: Tally[] = [];

function soFar(): string {
  const places = [...going].map((live) => `  ${placeIn(live)}\n`).join("");
  const total = sum([...gone, ...[...going].map(({ tally }) => tally)]);
  return `\nINTERRUPTED at\n${places}so far ${closingLine(total)}\n`;
}

/** Describes a run's current position. */
export function placeIn(live: LiveReport): string {
  return live.running ?? live.file ?? "before the first test";
}

/** Builds the result of a run without a report: the live counts, plus a failure for the current test. */
export function brokenRun(live: LiveReport, why: string): TestRun {
  const { passed, failed } = live.tally;
  return { tally: { passed, failed: failed + 1 }, failures: [...live.failures, why] };
}

/** Runs a program and feeds its stdout to `live`. If it is killed for hanging, `hung` names the test. */
export async function watch(
  [program, args, options]: readonly [string, readonly string[], Omit<RunOptions, "timeout">],
  live: LiveReport,
  { limits = TIME_LIMITS, isBackground = false, write, onWait = () => {} }: Watching,
): Promise<{ readonly status: Deno.CommandStatus; readonly hung: string | undefined }> {
  let since = performance.now();
  let told = since;
  let hung: string | undefined;
  const child = follow(program, args, options, (text, stream) => {
    write(text);
    if (stream === "stdout" && live.take(text)) since = told = performance.now();
  });
  const timer = setInterval(() => {
    const now = performance.now();
    const seconds = Math.round((now - since) / 1000);
    if (now - since > (live.file === undefined ? limits.start : limits.test)) {
      hung ??= `${placeIn(live)}: made no progress for ${seconds} s`;
      child.kill();
    } else if (now - told > MINUTE) {
      told = now;
      onWait(`${placeIn(live)}, for ${seconds} s`);
    }
  }, 200);
  going.add(live);
  sayBeforeEnding(soFar);
  const [status] = await Promise.all([child.ended, isBackground && lowerPriority(child.pid)]);
  clearInterval(timer);
  going.delete(live);
  gone.push(live.tally);
  if (hung !== undefined) write(`\nKILLED: ${hung}\n`);
  return { status, hung };
}
