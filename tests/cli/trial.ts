/** Runs real guards and commands under a scripted election, with signals and their clock supplied by the test. */

import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { assertEquals } from "@std/assert";
import { until } from "../../support/harness/waiting.ts";
import { execute, type Execution } from "../../src/cli/exec/member/execute.ts";
import { LeadHold } from "../../src/cli/exec/member/lead_hold.ts";
import { SignalRelay } from "../../src/cli/exec/member/signal_relay.ts";
import type { ResignReason } from "../../src/core/effect.ts";
import { LeadTasks } from "../../src/host/work/lead_tasks.ts";
import { STOPPED_CLOCK } from "../../src/testing/fake_loop.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";
import { type Family, familyIn, SHOWS_GUARD } from "./guard_family.ts";

export const TIMEOUT = 1000;
export const MAX_WAIT = 30_000;
/** So long that a run which waits for it fails the test. */
export const ENDLESS = 600_000;
export const LOOP = "echo on; while :; do sleep 0.02; done";
/** Logs each SIGTERM, and ends once the test allows it. */
export const CLEANS_UP = `trap "echo TERM" TERM; echo on; until [ -e go ]; do sleep 0.02; done; echo cleaned`;

export const linuxTest = (name, body) => Deno.test(skipIf(LACKS.linux, name), body);

/** One `exec --once` of a shell script. */
export class Trial {
  now = 0;
  remaining = 2 * ENDLESS;
  code: number | undefined;
  readonly told: string[] = [];
  readonly signals = new SignalRelay(TIMEOUT, () => this.now);
  readonly hold = new LeadHold();
  readonly checked: NonNullable<Execution["checked"]> = { drain: () => undefined };
  readonly #folder = Deno.makeTempDirSync({ prefix: "democracy_" });
  readonly #tasks = new LeadTasks({ token: () => 1, remaining: () => ENDLESS }, { clock: STOPPED_CLOCK, period: 1 });
  readonly #ended: Promise<unknown>;

  constructor(script: string, grace = ENDLESS, patience = grace, killMode?: Execution["killMode"]) {
    this.#ended = execute({
      election: {
        id: "m0",
        token: 1,
        isLeader: () => true,
        remaining: () => this.remaining,
        resign: () => Promise.resolve(),
        lead: (work, { signal } = {}) => work(this.#tasks.begin(1, signal)),
      },
      source: "127.0.0.1:0",
      command: ["sh", "-c", `cd "$0"; exec >log 2>/dev/null; ${SHOWS_GUARD}; ${script}`, this.#folder],
      environment: process.env,
      timing: { grace, patience, margin: 10, period: 20 },
      killMode,
      signals: this.signals,
      hold: this.hold,
      leave: () => [],
      once: true,
      checked: this.checked,
      tell: (message) => this.told.push(message),
    }).then((code) => this.code = code);
  }

  get log(): string {
    const path = `${this.#folder}/log`;
    return existsSync(path) ? readFileSync(path, "utf8").trim().replaceAll("\n", " ") : "";
  }

  async logs(text: string): Promise<void> {
    await until(`the command logs "${text}"`, () => this.log === text, MAX_WAIT);
  }

  family(): Promise<Family> {
    return familyIn(this.#folder);
  }

  lose(reason: ResignReason): void {
    this.remaining = 0;
    this.#tasks.end(reason);
  }

  async endsWith(code: number, log: string): Promise<void> {
    await until("exec ends", () => this.code !== undefined, MAX_WAIT);
    assertEquals([this.code, this.log], [code, log]);
  }

  /** Lets the command finish its clean-up, which exec must have waited for. */
  async finishesWith(code: number, log: string): Promise<void> {
    await this.logs(log);
    assertEquals(this.code, undefined, "exec keeps the lead during the clean-up");
    await Deno.writeTextFile(`${this.#folder}/go`, "");
    await this.endsWith(code, `${log} cleaned`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.lose("lease-expired");
    await this.#ended;
    await Deno.remove(this.#folder, { recursive: true });
  }
}
