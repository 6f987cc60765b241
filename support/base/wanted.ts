/**
 * Shared argument handling for scripts.
 *
 * @module
 */

import { parseArgs } from "node:util";

/** Returns the parsed arguments, or an exit code after printing the usage or an error. */
export function readWanted<Wanted extends { readonly help: boolean }>(
  parse: (args: readonly string[]) => Wanted,
  args: readonly string[],
  usage: string,
): Wanted | number {
  let wanted: Wanted;
  try {
    wanted = parse(args);
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${usage}`);
    return 2;
  }
  if (!wanted.help) return wanted;
  console.log(usage);
  return 0;
}

/** The range of a numeric argument. */
export interface Range {
  readonly least: number;
  readonly most: number;
  readonly whole: boolean;
}

/** A port, or 0 for any. */
export const PORTS: Range = { least: 0, most: 65_535, whole: true };

/** A command line of switches, and of options as `--name value` or `--name=value`. Bad ones throw a RangeError. */
export class Arguments {
  readonly #verb: string;
  readonly #given = new Map<string, string[]>();

  /** `verb` completes "Cannot ..." in errors. Every script has the switches `--help` and `-h`. */
  constructor(verb: string, args: readonly string[], switches: readonly string[], options: readonly string[]) {
    this.#verb = verb;
    const types = Object.fromEntries(options.map((name) => [name.slice(2), { type: "string" } as const]));
    // Strict mode would call a negative number ambiguous, instead of out of range.
    for (const token of parseArgs({ args: [...args], options: types, strict: false, tokens: true }).tokens) {
      const { rawName: name = "", value = undefined } = token.kind === "option" ? token : {};
      const isSwitch = value === undefined && ["--help", "-h", ...switches].includes(name);
      if (!isSwitch && !options.includes(name)) throw this.error(`unknown argument "${args[token.index]}"`);
      if (!isSwitch && (!value || value.startsWith("--"))) throw this.error(`"${name}" needs a value`);
      this.#given.set(name, [...this.all(name), value ?? name]);
    }
  }

  get help(): boolean {
    return this.has("--help") || this.has("-h");
  }

  has(name: string): boolean {
    return this.#given.has(name);
  }

  /** Returns each value of a repeatable option. With `allowed`, others are refused. */
  all(name: string, allowed?: readonly string[]): string[] {
    const values = this.#given.get(name) ?? [];
    const wrong = values.find((value) => allowed?.includes(value) === false);
    if (wrong !== undefined) throw this.refusal(name, `one of ${allowed?.join(", ")}`, wrong);
    return values;
  }

  text(name: string): string | undefined {
    return this.all(name).at(-1);
  }

  number(name: string, range: Range): number | undefined {
    return this.all(name).map((text) => this.#read(name, text, range)).at(-1);
  }

  /** Returns the numbers of an option that is repeated, or separated by commas. */
  numbers(name: string, range: Range): number[] | undefined {
    return this.#given.get(name)?.flatMap((text) => text.split(",")).map((text) => this.#read(name, text, range));
  }

  error(reason: string): RangeError {
    return new RangeError(`Cannot ${this.#verb}: ${reason}`);
  }

  refusal(name: string, expected: string, value: string): RangeError {
    return this.error(`"${name}" must be ${expected}, got "${value}"`);
  }

  #read(name: string, text: string, { least, most, whole }: Range): number {
    const value = Number(text.trim() === "" ? NaN : text);
    if (value >= least && value <= most && (!whole || Number.isSafeInteger(value))) return value;
    const range = most === Infinity ? `of at least ${least}` : `from ${least} to ${most}`;
    throw this.refusal(name, `a ${whole ? "whole " : ""}number ${range}`, text);
  }
}
