/**
 * The sizes and durations of a full run, a quick run and a smoke run.
 *
 * @module
 */

import { ROOT } from "../../support/base/process.ts";
import { DEFAULT_TIMING, type Timing } from "../../support/harness/stand.ts";

/** The ms until the runtime has compiled the code of an idle member. It uses several times the CPU before. */
export const WARM_UP = 240_000;

/** Chooses a value. A benchmark names the values of a full run and, if it differs, of a quick run. */
type Choice<Value> = (full: Value, quick?: Value) => Value;

/** How thoroughly a run measures. */
export interface Effort {
  readonly name: "full" | "quick" | "smoke";
  readonly samples: Choice<number>;
  /** The length of a warm-up or a measurement. */
  readonly ms: Choice<number>;
  /** A number of members or elections. */
  readonly size: Choice<number>;
  readonly timing: Choice<Timing>;
  /** Settings that repeat the same scene. */
  variants<Item>(full: readonly Item[], quick?: readonly Item[]): readonly Item[];
  /** Whether the figures count against their targets. */
  readonly judged: boolean;
  /** Whether it waits for the whole warm-up. Only then does CPU have a target. */
  readonly isWarm: boolean;
  /** Systems that take their turn at once in a comparison. */
  readonly jobs: number;
  /** The parent of the reports' folders. */
  readonly out: string;
}

function measuring(name: Effort["name"], choose: <Value>(full: Value, quick?: Value) => Value): Effort {
  const choices = { samples: choose, ms: choose, size: choose, timing: choose, variants: choose };
  return { name, ...choices, judged: true, isWarm: name === "full", jobs: 1, out: `${ROOT}/tmp` };
}

const FULL = measuring("full", (full) => full);
const QUICK = measuring("quick", (full, quick = full) => quick);
const SMOKE: Effort = {
  name: "smoke",
  samples: () => 1,
  ms: (full) => Math.min(full, 500),
  size: (full) => Math.min(full, 3),
  // A busy machine cannot keep a shorter lease.
  timing: () => DEFAULT_TIMING,
  variants: (full) => full.slice(0, 1),
  judged: false,
  isWarm: false,
  jobs: 2,
  out: `${ROOT}/tmp/smoke`,
};

/** Returns the effort that these arguments ask for. `--smoke` wins over `--quick`. */
export function effortOf(args: readonly string[]): Effort {
  return args.includes("--smoke") ? SMOKE : args.includes("--quick") ? QUICK : FULL;
}
