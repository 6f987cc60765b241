/**
 * The file to which the test and its processes append their events. Its order is the order in which they happened.
 *
 * @module
 */

import { until } from "../../../../support/harness/waiting.ts";

/** A line of the log. Each type has only some of the fields. */
export interface Entry {
  readonly type:
    | "shifted"
    | "status"
    | "warning"
    | "migrated"
    | "start"
    | "lease"
    | "end"
    | "recorded"
    | "killed"
    | "terminated"
    | "cut"
    | "healed";
  /** The process that it is about. */
  readonly name: string;
  readonly job: string;
  /** The firing, in Unix ms. A migration has none. */
  readonly at: number | null;
  readonly token: number;
  readonly attempt: number;
  /** When it was logged, and when the run's lease would end, in ms on the machine's monotonic clock. */
  readonly time: number;
  readonly until: number;
  readonly isAborted: boolean;
  readonly members: string;
  readonly voters: number;
  readonly reachable: number;
  readonly isReady: boolean;
}

/** How long a busy machine may take for a step, in ms. */
const MAX_STEP = 60_000;

/** Appends to the log, and follows it. */
export class Log {
  readonly path: string;
  /** What the processes have printed. */
  output = "";
  readonly #entries: Entry[] = [];
  #size = 0;

  constructor(path: string) {
    this.path = path;
    Deno.writeTextFileSync(path, "");
  }

  add(entry: Partial<Entry>): void {
    Deno.writeTextFileSync(this.path, `${JSON.stringify(entry)}\n`, { append: true });
  }

  /** Returns the entries so far, or those of one type. */
  all(type?: Entry["type"]): Entry[] {
    if (Deno.statSync(this.path).size > this.#size) {
      const bytes = Deno.readFileSync(this.path).subarray(this.#size);
      const lines = new TextDecoder().decode(bytes).split("\n").slice(0, -1);
      this.#size += bytes.lastIndexOf("\n".charCodeAt(0)) + 1;
      this.#entries.push(...lines.map((line) => JSON.parse(line)));
    }
    return this.#entries.filter((entry) => type === undefined || entry.type === type);
  }

  /** Waits until `find` returns something. A failure shows the end of the log. */
  async until<Found>(what: string, find: () => Found | undefined | false): Promise<Found> {
    let found: Found | undefined | false;
    await until(what, () => Boolean(found = find()), MAX_STEP).catch((error) => {
      const last = this.all().filter(({ type }) => type !== "lease").slice(-40);
      throw new Error([error.message, this.output, ...last.map((entry) => JSON.stringify(entry))].join("\n"));
    });
    return found as Found;
  }
}
