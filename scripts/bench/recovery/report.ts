/**
 * Renders and judges the results.
 *
 * @module
 */

import { isOurs, type System } from "./contenders.ts";
import type { Recovery, Turn } from "./play.ts";
import type { Scene } from "./scenes.ts";

/** A turn that was played. It has no `recovery` if it broke. */
export interface Result extends Turn {
  readonly recovery?: Recovery;
}

/** Returns the name of a turn in messages. */
export function nameOf({ scene, system }: Turn): string {
  return `${scene.name}, ${system.name}`;
}

/** Returns a result's seconds without a leader. */
export function cellOf({ recovery }: Result): string {
  if (recovery === undefined) return "failed";
  const { gap, hasRecovered, overlap } = recovery;
  const seconds = hasRecovered ? (gap / 1000).toFixed(1) : `over ${Math.floor(gap / 1000)}`;
  return overlap.pairs === 0 ? seconds : `${seconds}, two leaders for ${overlap.ms} ms`;
}

function boundCell({ bounds: { postgres, redis } }: Scene): string {
  if (postgres === redis) return String(postgres ?? "-");
  return `${postgres ?? "-"} / ${redis ?? "-"}`;
}

/** Returns the lines of a Markdown table. */
export function markdown(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const widths = head.map((name, column) => Math.max(name.length, ...rows.map((row) => row[column]?.length ?? 0)));
  const rule = widths.map((width) => "-".repeat(width));
  return [head, rule, ...rows].map((row) =>
    `| ${row.map((cell, column) => cell.padEnd(widths[column]!)).join(" | ")} |`
  );
}

/** Returns the lines of a Markdown table. Bounds that differ are those with Postgres and with Redis. */
export function tableOf(scenes: readonly Scene[], systems: readonly System[], results: readonly Result[]): string[] {
  const rows = scenes.map((scene) => {
    const cells = systems.map((system) => results.find((each) => each.scene === scene && each.system === system));
    return [scene.title, ...cells.map((result) => result === undefined ? "-" : cellOf(result)), boundCell(scene)];
  });
  return markdown(["Seconds without a leader", ...systems.map(({ name }) => name), "Bound"], rows);
}

/** Returns why a result fails the run, or undefined. Two leaders of this library fail even a run that is not judged. */
export function failureOf({ scene, system, recovery }: Result, isJudged: boolean): string | undefined {
  if (recovery === undefined) return "the scene broke";
  if (!isOurs(system)) return undefined;
  if (recovery.overlap.pairs > 0) return `two members led at once, for ${recovery.overlap.ms} ms`;
  if (!isJudged) return undefined;
  if (!recovery.hasRecovered) return "no steady leader came back";
  const bound = scene.bounds[system.store] ?? Infinity;
  return recovery.gap > bound * 1000 ? `over the bound of ${bound} s` : undefined;
}
