/**
 * A process with many members, seen by the script that started it.
 *
 * @module
 */

import { Conversation } from "../../harness/conversation.ts";
import { readLines } from "../../harness/lines.ts";
import { ROOT } from "../../harness/process.ts";
import type { CrowdAnswers, CrowdCommand } from "./crowd_protocol.ts";

/** Time allowed for the members to leave and the process to exit, in ms. */
const FAREWELL = 15_000;
/** Reply timeout for a busy process, in ms. */
const CROWD_ANSWER_TIME = 60_000;
const KEPT_STDERR = 2000;

const encoder = new TextEncoder();

/** A process that runs `crowd.ts`. */
export class CrowdProcess {
  readonly #child: Deno.ChildProcess;
  readonly #stdin: WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>>;
  readonly #conversation: Conversation;
  #stderr = "";

  constructor(name: string) {
    this.#child = new Deno.Command(Deno.execPath(), {
      args: ["run", "--quiet", "--allow-net", "--allow-read", "--v8-flags=--expose-gc", "scripts/bench/scale/crowd.ts"],
      cwd: ROOT,
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.#stdin = this.#child.stdin.getWriter();
    this.#conversation = new Conversation(name, (line) => {
      this.#stdin.write(encoder.encode(`${line}\n`)).catch(() => {});
    });
    void this.#readStdout();
    void this.#readStderr();
    void this.#awaitEnd(name);
  }

  /** Sends a command and awaits the reply. */
  async ask<Name extends keyof CrowdAnswers>(
    command: Extract<CrowdCommand, { name: Name }>,
  ): Promise<CrowdAnswers[Name]> {
    return await this.#conversation.ask(command, CROWD_ANSWER_TIME) as CrowdAnswers[Name];
  }

  /** Asks the process to exit and kills it after a timeout. */
  async end(): Promise<void> {
    this.#stdin.close().catch(() => {});
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), FAREWELL);
    await this.#child.status;
    clearTimeout(timer);
  }

  async #readStdout(): Promise<void> {
    for await (const line of readLines(this.#child.stdout)) this.#conversation.hear(JSON.parse(line));
  }

  async #readStderr(): Promise<void> {
    for await (const line of readLines(this.#child.stderr)) {
      this.#stderr = `${this.#stderr}${line}\n`.slice(-KEPT_STDERR);
    }
  }

  async #awaitEnd(name: string): Promise<void> {
    const { code, signal } = await this.#child.status;
    this.#conversation.end(new Error(`${name} has ended with ${signal ?? `code ${code}`}\n${this.#stderr}`));
  }
}
