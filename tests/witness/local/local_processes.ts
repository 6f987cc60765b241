/**
 * Runs the programs of this folder as real processes, on the code as npm ships it.
 *
 * @module
 */

import { assert } from "@std/assert";
import { cpSync, existsSync } from "node:fs";
import { follow, type Followed, LOOPBACK_ONLY, ROOT } from "../../../support/base/process.ts";
import { until } from "../../../support/harness/waiting.ts";
import { installBundle } from "../../bundled.ts";
import type { Ends } from "../../../src/core/input.ts";

/** A runtime's name, and the command that runs a file in it. */
export interface Runner {
  readonly name: "Deno" | "Node" | "Bun";
  readonly command: readonly string[];
}

/** Deno, with the permissions that the manual names. */
export const DENO: Runner = {
  name: "Deno",
  command: [
    Deno.execPath(),
    "run",
    "--quiet",
    "--no-config",
    "-N",
    "-R",
    "-W",
    "-S=homedir,uid,hostname",
    "-E=SETTINGS",
  ],
};
export const NODE: Runner = { name: "Node", command: ["node"] };

/** A line of the log. Times are in ms since the Unix epoch. */
export interface Logged {
  readonly type:
    | "ready"
    | "failed"
    | "warning"
    | "status"
    | "leads"
    | "ends"
    | "provable"
    | "started"
    | "stored"
    | "exhausting"
    | "freed";
  readonly run: string;
  readonly name: string;
  readonly pid: number;
  readonly at: number;
  /** The member led at some moment between this time and `at`. */
  readonly since: number;
  readonly token: number;
  readonly members: number;
  readonly voters: number;
  readonly isReady: boolean;
  readonly message: string;
  readonly ends: Ends;
}

/** How long a busy machine may take for a step, in ms. */
const STEP_LIMIT = 45_000;
/** The ms between two readings of the log. */
const POLL = 25;

/** Bundles the library into a temporary folder beside the programs and `packages`. It is removed at exit. */
export async function install(...packages: readonly string[]): Promise<string> {
  const folder = await installBundle("witness", packages);
  cpSync(`${ROOT}/tests/witness/local/programs`, folder, { recursive: true });
  return folder;
}

/** The processes of one test, their directory and their log. */
export class LocalProcesses implements AsyncDisposable {
  readonly installed: string;
  readonly home: string = Deno.makeTempDirSync({ prefix: "local-" });
  readonly directory: string = `${this.home}/state`;
  readonly log: string = `${this.home}/log`;
  readonly #options: object;
  readonly #started: Followed[] = [];
  #events: Logged[] = [];
  #readUpTo = 0;
  #output = "";

  /** `installed` comes from {@linkcode install}. All members get `options`. */
  constructor(installed: string, options: object = {}) {
    this.installed = installed;
    this.#options = options;
    Deno.writeTextFileSync(this.log, "");
  }

  /** Returns the variables that a program needs. */
  environment(settings: object = {}): Record<string, string> {
    const all = { directory: this.directory, log: this.log, options: this.#options, ...settings };
    return { ...LOOPBACK_ONLY, SETTINGS: JSON.stringify(all) };
  }

  /** Starts a program in a process group of its own. */
  start([program, ...args]: readonly string[], file: string, settings: object = {}): Followed {
    const options = { cwd: this.installed, env: this.environment(settings) };
    const started = follow(program!, [...args, file], options, (text) => this.#output += text);
    this.#started.push(started);
    return started;
  }

  /** Returns the events of one type so far. */
  all(type: Logged["type"]): Logged[] {
    const text = Deno.readTextFileSync(this.log);
    const lines = text.slice(this.#readUpTo).split("\n").slice(0, -1);
    this.#readUpTo = text.lastIndexOf("\n") + 1;
    this.#events = this.#events.concat(lines.map((line) => JSON.parse(line)));
    return this.#events.filter((event) => event.type === type);
  }

  /** Waits until `find` returns something. */
  async until<Found>(what: string, find: () => Found | undefined | false): Promise<Found> {
    let found: Found | undefined | false;
    await until(what, () => Boolean(found = find()), STEP_LIMIT, POLL).catch((error) => {
      const told = [...this.all("failed"), ...this.all("warning"), ...this.all("status").slice(-8)];
      // Programs under Wine cannot use a pipe, and write their errors to this file.
      const errors = existsSync(`${this.log}.errors`) ? Deno.readTextFileSync(`${this.log}.errors`) : "";
      throw new Error([error.message, this.#output + errors, ...told.map((event) => JSON.stringify(event))].join("\n"));
    });
    return found as Found;
  }

  /** Waits for an event. */
  event(type: Logged["type"], isWanted: (event: Logged) => boolean = () => true): Promise<Logged> {
    return this.until(`a program logs "${type}" with ${isWanted}`, () => this.all(type).find(isWanted));
  }

  /** Waits until a member leads from now on, under a token above `token`. */
  leader(token = 0): Promise<Logged> {
    const now = Date.now();
    return this.event("leads", (event) => event.since > now && event.token > token);
  }

  /** Waits until `count` members, other than `former` ones, see just each other and have chosen their voters. */
  async settled(count: number, former: readonly Logged[] = []): Promise<Logged[]> {
    const voters = count < 7 ? Math.min(count, 3) : 5;
    return await this.until(`${count} members have settled`, () => {
      const latest = new Map(this.all("status").map((event) => [event.run, event]));
      for (const { run } of former) latest.delete(run);
      const agreed = [...latest.values()].filter((each) =>
        each.members === count && each.voters === voters && each.isReady
      );
      return agreed.length === count && agreed;
    });
  }

  /** Asserts that no two members led at once, and that each leadership had a higher token than the one before. */
  assertSafe(): void {
    const samples = this.all("leads").sort((one, other) => one.token - other.token);
    assert(samples.length > 0, "somebody should have led");
    let [current, lastSince, formerSince] = [samples[0]!, -Infinity, -Infinity];
    for (const sample of samples) {
      if (sample.token !== current.token) [current, formerSince] = [sample, lastSince];
      assert(sample.run === current.run, `two members led under token ${sample.token}`);
      assert(sample.at >= formerSince, `a lower token led ${formerSince - sample.at} ms after ${sample.token}`);
      lastSince = Math.max(lastSince, sample.since);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const started of this.#started) started.kill();
    await Promise.all(this.#started.map(({ ended }) => ended));
    await Deno.remove(this.home, { recursive: true });
  }
}
