/**
 * Parses `deno test` output as it streams. Deno writes its report only at the end, so a hung run has none.
 *
 * @module
 */

import type { Tally } from "../tally.ts";

const FILE = /^running (?:\d+ )?tests? from (?:\.\/)?(.+)$/;
const RESULT = /^( *)(.+) \.\.\. (ok|FAILED|ignored|cancelled)(?: \(.*\))?$/;
/** After Deno's slow-test warning, the result appears on a line without the test's name. */
const LATE_RESULT = /^ (ok|FAILED|ignored|cancelled)(?: \(.*\))?$/;
const START = /^( *)(.+) \.\.\.$/;
/** A file that failed outside of its tests. */
const BROKEN_FILE = /^(?:error (?:\.\/)?(.+ called `Deno\.exit\(\d+\)`)|Uncaught error from (?:\.\/)?(.+) FAILED$)/;
const OUTPUT = /^-+ (?:\S+ )?output -+$/;
const OUTPUT_END = /^-+ (?:\S+ )?output end -+$/;
// deno-lint-ignore no-control-regex
const COLORS = /\u001b\[[\d;]*m/g;

/** Tracks a run's finished tests and its current test. */
export class LiveReport {
  #passed = 0;
  #failed = 0;
  #file: string | undefined;
  /** The current test and its nested steps. */
  #running: string[] = [];
  #rest = "";
  #quoting = false;
  readonly #failures: string[] = [];

  /** Consumes stdout text. Returns whether a test or step started or finished. */
  take(text: string): boolean {
    const lines = (this.#rest + text).split("\n");
    this.#rest = lines.pop() ?? "";
    let progress = false;
    for (const line of lines) progress = this.#read(line.replaceAll(COLORS, "").trimEnd()) || progress;
    // A test's name is printed when it starts, and its result completes the line later.
    const begun = START.exec(this.#rest.replaceAll(COLORS, "").trimEnd());
    return this.#begin(begun) || progress;
  }

  /** The counts so far, excluding steps. */
  get tally(): Tally {
    return { passed: this.#passed, failed: this.#failed };
  }

  /** The tests that failed so far, each with its file. */
  get failures(): readonly string[] {
    return this.#failures;
  }

  /** The current test with its file and steps, or undefined if none is running. */
  get running(): string | undefined {
    return this.#running.length === 0 ? undefined : this.#named(this.#running.join(" > "));
  }

  /** The current file, or undefined while files are still loading. */
  get file(): string | undefined {
    return this.#file;
  }

  #read(line: string): boolean {
    if (OUTPUT_END.test(line)) {
      this.#quoting = false;
      return false;
    }
    if (this.#quoting) return false;
    if (OUTPUT.test(line)) {
      this.#quoting = true;
      return false;
    }
    const [, file] = FILE.exec(line) ?? [];
    if (file !== undefined) {
      this.#file = file;
      this.#running = [];
      return true;
    }
    const [, exited, threw] = BROKEN_FILE.exec(line) ?? [];
    if (exited !== undefined) return this.#break(exited);
    if (threw !== undefined) return this.#break(`${threw}: an uncaught error`);
    const [, late] = LATE_RESULT.exec(line) ?? [];
    if (late !== undefined) return this.#end(this.#running.length - 1, this.#running.at(-1) ?? "", late);
    const [, indent = "", name = "", result] = RESULT.exec(line) ?? [];
    return result === undefined ? this.#begin(START.exec(line)) : this.#end(indent.length / 2, name, result);
  }

  #begin(found: RegExpExecArray | null): boolean {
    if (found === null || this.#quoting || this.#file === undefined) return false;
    const [, indent = "", name = ""] = found;
    const depth = indent.length / 2;
    if (this.#running.length === depth + 1 && this.#running[depth] === name) return false;
    this.#running = [...this.#running.slice(0, depth), name];
    return true;
  }

  #end(depth: number, name: string, result: string): boolean {
    if (this.#file === undefined || depth < 0) return false;
    this.#running = this.#running.slice(0, depth);
    if (depth > 0) return true;
    if (result === "ok") this.#passed++;
    if (result === "FAILED" || result === "cancelled") {
      this.#failed++;
      this.#failures.push(this.#named(name));
    }
    return true;
  }

  #break(what: string): boolean {
    this.#failed++;
    this.#failures.push(what);
    return true;
  }

  #named(name: string): string {
    return `${this.#file}: ${name}`;
  }
}
