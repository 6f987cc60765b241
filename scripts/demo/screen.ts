/**
 * Demo output: permanent lines and, on a terminal, a live area below them that is redrawn in place.
 *
 * @module
 */

import { escapeUnprintable } from "../../src/base/printable.ts";

/** An output stream. */
export interface Output {
  write(text: string): void;
  readonly isTerminal: boolean;
  /** The width of the terminal. */
  columns(): number;
}

const CLEAR_BELOW = "\x1b[J";
const HIDE_CURSOR = "\x1b[?25l";
const SHOW_CURSOR = "\x1b[?25h";

/** ANSI styles. */
export const STYLES = { bold: "1", dim: "2", green: "32", red: "31", yellow: "33", cyan: "36" } as const;

/** The standard output. */
export const STDOUT: Output = {
  write(text: string): void {
    let bytes = new TextEncoder().encode(text);
    while (bytes.length > 0) bytes = bytes.subarray(Deno.stdout.writeSync(bytes));
  },
  isTerminal: Deno.stdout.isTerminal(),
  columns: () => Deno.consoleSize().columns,
};

/** Prints permanent lines above a live area. */
export class Screen {
  readonly #output: Output;
  #picture: readonly string[] = [];

  constructor(output: Output) {
    this.#output = output;
    if (output.isTerminal) output.write(HIDE_CURSOR);
  }

  /** Whether the live area is shown. */
  get isLive(): boolean {
    return this.#output.isTerminal;
  }

  /** Applies a style if the output is a terminal. */
  style(name: keyof typeof STYLES, text: string): string {
    return this.#output.isTerminal ? `\x1b[${STYLES[name]}m${text}\x1b[0m` : text;
  }

  /** Prints permanent lines. */
  print(...lines: readonly string[]): void {
    const below = this.isLive ? this.#erased() : "";
    this.#output.write(`${below}${lines.map((line) => `${this.#shown(line)}\n`).join("")}${this.#drawn()}`);
  }

  /** Redraws the live area. Does nothing without a terminal. */
  draw(picture: readonly string[]): void {
    if (!this.isLive) return;
    const erased = this.#erased();
    this.#picture = picture;
    this.#output.write(erased + this.#drawn());
  }

  /** Clears the live area and restores the cursor. */
  close(): void {
    if (!this.isLive) return;
    this.#output.write(this.#erased() + SHOW_CURSOR);
    this.#picture = [];
  }

  /** Escapes control characters, because the line may contain untrusted text. Keeps styles on a terminal. */
  #shown(line: string): string {
    if (!this.isLive) return escapeUnprintable(line);
    // deno-lint-ignore no-control-regex -- styles begin with the escape character
    const parts = line.split(/(\x1b\[[\d;]*m)/u);
    return parts.map((part, index) => index % 2 === 1 ? part : escapeUnprintable(part)).join("");
  }

  #erased(): string {
    const up = this.#picture.length;
    return up === 0 ? "" : `\r\x1b[${up}A${CLEAR_BELOW}`;
  }

  #drawn(): string {
    if (this.#picture.length === 0) return "";
    // Truncate lines, because a wrapped line would shift the next redraw down.
    const columns = this.#output.columns();
    return this.#picture.map((line) => `${cut(this.#shown(line), columns - 1)}\n`).join("");
  }
}

/** Truncates a line to `columns` characters, not counting style codes. */
function cut(line: string, columns: number): string {
  let shown = 0;
  let kept = "";
  // deno-lint-ignore no-control-regex -- styles begin with the escape character
  for (const [piece] of line.matchAll(/\x1b\[[\d;]*m|[^]/gu)) {
    if (piece.length > 2) kept += piece;
    else if (shown++ < columns) kept += piece;
  }
  return kept;
}
