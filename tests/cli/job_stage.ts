/** Runs `democracy exec --job` with shell scripts that share a folder. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Command } from "../../support/harness/command.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { Commands } from "./commands.ts";
import { type Family, familyIn } from "./guard_family.ts";

/** The members' `timeout`, in ms. A machine's pause of 1.5 s ends before the grace period, in which commands stop. */
export const TIMEOUT = 4000;

/** Retries do not wait for two timeouts. */
const CALM = { DEMOCRACY_TIMEOUT: `${TIMEOUT}ms`, DEMOCRACY_BACKOFF: "10ms" };

/** A script's wait for {@linkcode JobStage.allow}. */
export const UNTIL_ALLOWED = "until [ -e go ]; do sleep 0.02; done";

/** Members with the witness `local:billing`, unless `variables` say otherwise. */
export class JobStage extends Commands {
  readonly #folder: ReturnType<typeof temporaryFolder>;

  constructor(variables: Readonly<Record<string, string>> = {}) {
    const folder = temporaryFolder();
    super({ DEMOCRACY_WITNESS: "local:billing", DEMOCRACY_WITNESS_DIRECTORY: folder.cwd, ...CALM, ...variables });
    this.#folder = folder;
  }

  /** The lines that the scripts have printed. */
  get log(): string[] {
    const path = `${this.#folder.cwd}/log`;
    return existsSync(path) ? readFileSync(path, "utf8").split("\n").slice(0, -1) : [];
  }

  job(script: string, ...flags: string[]): Command {
    const command = ["sh", "-c", `cd "$0"; exec >>log; ${script}`, this.#folder.cwd];
    return this.start("exec", "--job", "work", ...flags, "--", ...command);
  }

  /** The processes around a script that has run `SHOWS_GUARD`. */
  family(): Promise<Family> {
    return familyIn(this.#folder.cwd);
  }

  allow(): void {
    writeFileSync(`${this.#folder.cwd}/go`, "");
  }

  /** Waits until all have exited, and returns their exit codes. */
  async codes(...members: Command[]): Promise<(number | null)[]> {
    let codes: (number | null)[] | undefined;
    void Promise.all(members.map(({ ended }) => ended)).then((ends) => codes = ends.map(({ code }) => code));
    return await this.until("they exit", () => codes);
  }

  /** Waits until one of the members has started its command. */
  runnerAmong(members: readonly Command[]): Promise<Command> {
    return this.until(
      "one runs",
      () => this.log.length > 0 && members.find(({ stderr }) => stderr.includes("Running")),
    );
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await super[Symbol.asyncDispose]();
    this.#folder[Symbol.dispose]();
  }
}
