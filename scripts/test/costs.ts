/**
 * What each test file has cost, in this run and in `costs.tsv`. The runner plans the slow tests by that table.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { ROOT } from "../../support/base/process.ts";
import { groupOf } from "./groups.ts";

/** The processor seconds that the slow files of every change may take together. With them, `.ci/run` ends in time on two cores. */
export const SLOW_BUDGET = 2700;

const TABLE = `${ROOT}/scripts/test/costs.tsv`;
const HEAD = "cpu\twall\tfile";
const LISTED = 20;
/** The unit of the times in `/proc`. */
const TICKS_PER_SECOND = 100;

/** A file's processor time and duration, in seconds. */
export interface Cost {
  readonly cpu: number;
  readonly wall: number;
}

/** Returns the stored cost of each slow file. */
export function storedCosts(): Map<string, Cost> {
  const rows = Deno.readTextFileSync(TABLE).trimEnd().split("\n").slice(1).map((line) => line.split("\t"));
  return new Map(rows.map(([cpu, wall, file]) => [file!, { cpu: Number(cpu), wall: Number(wall) }]));
}

/** Collects the seconds that files take. Only Linux tells their processor time. */
export class Costs {
  readonly #files = new Map<string, Cost>();
  #counted = cpuOfChildren();

  /** Notes a file whose process has just ended. If two end in the same instant, one is charged for both. */
  add(file: string, wall: number): void {
    const total = cpuOfChildren();
    this.#files.set(file, { wall, cpu: total - this.#counted });
    this.#counted = total;
  }

  /** Lists the slowest files. */
  table(): string {
    const column = (seconds: number): string => seconds.toFixed(1).padStart(7);
    const rows = [...this.#files].sort(([, a], [, b]) => b.cpu - a.cpu || b.wall - a.wall).slice(0, LISTED)
      .map(([file, { wall, cpu }]) => `${column(cpu)} ${column(wall)}  ${file}`);
    return ["  CPU s  wall s  The slowest files", ...rows].join("\n");
  }

  /** Stores the costs of the slow files that have run, and drops those of files that are gone. */
  save(): void {
    const costs = new Map([...storedCosts(), ...this.#files]);
    const files = [...costs.keys()].filter((file) => groupOf(file) === "slow" && existsSync(`${ROOT}/${file}`)).sort();
    const rows = files.map((file) =>
      [costs.get(file)!.cpu.toFixed(1), costs.get(file)!.wall.toFixed(1), file].join("\t")
    );
    Deno.writeTextFileSync(TABLE, [HEAD, ...rows, ""].join("\n"));
  }
}

/** Returns the processor seconds of all children that have ended, with their own children. */
function cpuOfChildren(): number {
  if (Deno.build.os !== "linux") return 0;
  const [user, system] = Deno.readTextFileSync("/proc/self/stat").split(") ").at(-1)!.split(" ").slice(13);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}
