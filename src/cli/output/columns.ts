/**
 * Tables in the terminal.
 *
 * @module
 */

import { escapeUnprintable } from "../../base/printable.ts";

/** Returns a line for each row, with the cells of each column padded to one width. */
export function aligned(rows: readonly (readonly string[])[]): string[] {
  const cells = rows.map((row) => row.map(escapeUnprintable));
  const widths = cells[0]!.map((_, column) => cells.reduce((most, row) => Math.max(most, row[column]!.length), 0));
  return cells.map((row) => row.map((cell, column) => cell.padEnd(widths[column]!)).join("  ").trimEnd());
}
