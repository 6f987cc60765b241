/**
 * The types of a scale experiment: settings, findings and tables.
 *
 * @module
 */

import type { Core } from "../world/core.ts";

/** The parameters that fully determine one run. */
export interface Setting {
  readonly experiment: string;
  readonly members: number;
  /** The share of the datagrams that is lost. */
  readonly loss: number;
  readonly seed: number;
  /** A count or a duration in ms, depending on the experiment. */
  readonly amount: number;
}

/** A run's results: named samples in ms, and counts. */
export interface Findings {
  readonly values: Readonly<Record<string, readonly number[]>>;
  readonly counts: Readonly<Record<string, number>>;
}

/** A setting with its findings, or how it failed. */
export interface Outcome {
  readonly setting: Setting;
  readonly findings: Findings | undefined;
  readonly failure: string | undefined;
  /** Total simulated time in ms. */
  readonly simulated: number;
  readonly steps: number;
  /** Running time on one core, in seconds. */
  readonly seconds: number;
}

/** An outcome with findings. */
export type Success = Outcome & { readonly findings: Findings };

/** The scope of the experiments. */
export interface Extent {
  readonly members: readonly number[];
  /** The sizes at which traffic is counted. */
  readonly sizes: readonly number[];
  readonly losses: readonly number[];
  readonly seed: number;
  /** How often members crash in each setting. */
  readonly crashes: number;
  /** Repetitions of the correlated crash and the partition. */
  readonly disasters: number;
  /** Member-hours for which false positives are counted in each setting. */
  readonly memberHours: number;
  /** Hours at 20% loss during which no member may be removed. */
  readonly hours: number;
  /** The numbers of named elections. */
  readonly elections: readonly number[];
}

/** A target and its result. */
export interface Target {
  readonly what: string;
  readonly measured: string;
  readonly met: boolean;
}

/** A table, cell by cell. */
export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** One experiment. */
export interface Experiment {
  readonly name: string;
  readonly about: string;
  settings(extent: Extent): Setting[];
  /** Runs one setting. Throws a Failure if a guarantee is violated. */
  run<MemberState>(core: Core<MemberState>, setting: Setting): Run;
  table(outcomes: readonly Success[]): Table;
  /** Evaluates the targets that these outcomes cover. */
  targets(outcomes: readonly Success[]): Target[];
}

/** The result of a run. */
export interface Run {
  readonly findings: Findings;
  readonly simulated: number;
  readonly steps: number;
}

/** Returns every combination of size and loss rate. */
export function grid(
  experiment: string,
  { members, losses, seed }: Pick<Extent, "members" | "losses" | "seed">,
  amount: (members: number) => number,
): Setting[] {
  return members.flatMap((members) =>
    losses.map((loss): Setting => ({ experiment, members, loss, seed, amount: amount(members) }))
  );
}
