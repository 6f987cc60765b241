/**
 * Runs Quint's simulator in this process. Its command line would parse a specification again for each run, which takes
 * seconds. The functions behind that command line are no public interface, so the version is exact.
 *
 * @module
 */

import { fileURLToPath } from "node:url";
import commands from "npm:@informalsystems/quint@0.35.1/dist/src/cliCommands.js";

/** What Quint's commands pass on to each other. */
interface Stage {
  readonly args: object;
  readonly status?: string;
  readonly errors?: readonly { readonly explanation: string }[];
}

type Result = { isRight(): boolean; readonly value: Stage | { readonly stage: Stage } };

const quint = commands as unknown as Record<
  "load" | "parse" | "typecheck" | "runSimulator",
  (from: object) => Promise<Result>
>;

/** A specification that has been parsed. */
export interface Specification {
  readonly parsed: Stage;
  /** The names that it passes to `weak`. */
  readonly weakenings: readonly string[];
}

/** Which runs to make. */
export interface Sampling {
  readonly seed: number;
  readonly runs: number;
  readonly steps: number;
  /** Expressions of the specification. The defaults are `init`, `step` and `safety`. */
  readonly init?: string;
  readonly step?: string;
  readonly invariant?: string;
}

function stageOf({ value }: Result): Stage {
  return "args" in value ? value : value.stage;
}

function failure(result: Result): Error {
  return new Error(`Quint failed: ${stageOf(result).errors?.map(({ explanation }) => explanation).join("\n")}`);
}

async function passed(command: Promise<Result>): Promise<Stage> {
  const result = await command;
  if (!result.isRight()) throw failure(result);
  return stageOf(result);
}

/** Parses the module `main`, which has the rules of the module `rules` or imports them. */
export async function parse(main: string, rules: string = main): Promise<Specification> {
  const pathOf = (name: string): string => fileURLToPath(new URL(`${name}.qnt`, import.meta.url));
  const parsed = await passed(quint.parse(await passed(quint.load({ input: pathOf(main), main }))));
  const marks = (await Deno.readTextFile(pathOf(rules))).matchAll(/weak\("(\d[^"]*)"\)/g);
  return { parsed, weakenings: [...new Set([...marks].map(([, name]) => name!))] };
}

/** Throws unless types and effects are correct. Runs do not need this. */
export async function typecheck({ parsed }: Specification): Promise<void> {
  await passed(quint.typecheck(parsed));
}

/** Returns whether the invariant holds in all runs. Writes their traces to files that begin with `prefix`, if given. */
export async function holds({ parsed }: Specification, sampling: Sampling, prefix?: string): Promise<boolean> {
  const { seed, runs, steps, init = "init", step = "step", invariant = "safety" } = sampling;
  const args = {
    ...parsed.args,
    // The other backend would download a program.
    backend: "typescript",
    init,
    step,
    invariants: [invariant],
    observation: [],
    witnesses: [],
    // Quint's generator counts up from its seed, so neighbouring seeds would draw the same numbers.
    seed: BigInt(seed) << 32n,
    maxSamples: runs,
    maxSteps: steps,
    nTraces: prefix === undefined ? 1 : runs,
    outItf: prefix && `${prefix} {seq}.itf.json`,
    verbosity: 0,
  };
  const result = await quint.runSimulator({ ...parsed, args });
  const { status } = stageOf(result);
  if (status !== "ok" && status !== "violation") throw failure(result);
  return status === "ok";
}
