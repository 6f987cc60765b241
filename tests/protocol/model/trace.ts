/**
 * Reads traces from Quint's Informal Trace Format (ITF), and has the types of those of `witness.qnt`.
 *
 * @module
 */

/** The model's type of that name. */
export interface Change {
  readonly drop: readonly number[];
  readonly voters: readonly number[];
  readonly timeout: number;
  readonly outage: number;
  readonly notice: boolean;
  readonly renews: boolean;
}

/** A variant of a sum type. */
export type Tagged<Tag extends string, Value> = Tag extends string ? { readonly tag: Tag; readonly value: Value }
  : never;

/** The model's type of that name. */
export type Event =
  | Tagged<"Start" | "Leave" | "Crash" | "Vanish" | "Stand" | "Ask" | "Resign", number>
  | Tagged<"Read" | "Blank" | "Stood" | "Reread" | "Take", number>
  | Tagged<"Prove" | "Vote" | "Count" | "Release" | "Hear", readonly [number, number]>
  | Tagged<"Found" | "Write", readonly [number, Change]>
  | Tagged<"Erase", unknown>;

/** What the witness holds. A missing record has version 0. */
export interface Stored {
  readonly lineage: number;
  readonly version: number;
  readonly notice: boolean;
  readonly stood: number;
  readonly floor: number;
  readonly sets: readonly { readonly number: number; readonly voters: readonly number[] }[];
}

/** The model's variables after a step. */
export interface Step {
  readonly now: number;
  readonly events: readonly Event[];
  readonly leaders: readonly number[];
  readonly world: { readonly store: Stored };
}

/** One run. */
export interface Trace<State = Step> {
  readonly name: string;
  readonly steps: readonly State[];
}

/** Turns integers into numbers, sets and tuples into arrays, and maps into objects. */
function revive(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if ("#bigint" in value) return Number(value["#bigint"]);
  if ("#set" in value) return value["#set"];
  if ("#map" in value) return Object.fromEntries(value["#map"] as [string, unknown][]);
  return "#tup" in value ? value["#tup"] : value;
}

/** Returns the traces in a folder. */
export function tracesIn<State = Step>(folder: string): Trace<State>[] {
  const names = [...Deno.readDirSync(folder)].map(({ name }) => name).sort();
  if (names.length === 0) throw new Error(`${folder} has no traces`);
  return names.map((name) => ({ name, steps: JSON.parse(Deno.readTextFileSync(`${folder}/${name}`), revive).states }));
}
