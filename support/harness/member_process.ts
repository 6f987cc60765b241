/**
 * The process of one member, seen by the script that started it.
 *
 * @module
 */

import { ROOT } from "../base/process.ts";
import { Conversation } from "./conversation.ts";
import type { Answers, Command, Line, MemberStatus } from "./protocol.ts";
import { Child } from "./child.ts";

/** The known state of a process. */
export type Condition = "starting" | "running" | "blocked" | "paused" | "killed" | "ended";

/** Graceful exit timeout in ms. */
const FAREWELL = 5_000;
const KEPT_STDERR = 2_000;

/** How to start a member's program. */
export interface Launch {
  readonly program: string;
  readonly args: readonly string[];
  /** The worker module's URL, if a bundler has moved it. */
  readonly workerUrl?: string;
}

/** Runs the member in Deno on the host network. */
export const IN_DENO: Launch = {
  program: Deno.execPath(),
  args: ["run", "--quiet", "--allow-net", "--allow-read", "support/harness/member.ts"],
};

/** A process that runs `member.ts`. */
export class MemberProcess extends Child {
  readonly id: string;
  condition: Condition = "starting";
  /** The last reported status. */
  status: MemberStatus | undefined;
  /** Called on every status report. */
  onStatus: () => void = () => {};
  readonly #conversation: Conversation;

  constructor(id: string, { program, args }: Launch = IN_DENO) {
    super([program, ...args], { cwd: ROOT });
    this.id = id;
    this.#conversation = new Conversation(id, (line) => void this.say(line));
    void this.#awaitEnd();
  }

  /** Whether it has reported a status and is able to respond. */
  get answers(): boolean {
    return this.condition === "running" && this.status !== undefined;
  }

  /** Sends a command. Rejects if it fails or times out, or if the process exits. */
  async ask<Name extends keyof Answers>(
    command: Extract<Command, { name: Name }>,
    patience?: number,
  ): Promise<Answers[Name]> {
    return await this.#conversation.ask(command, patience) as Answers[Name];
  }

  /** Sends a signal, unless the process is gone already. */
  override signal(name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
    if (this.condition === "killed" || this.condition === "ended") return;
    this.condition = name === "SIGKILL" ? "killed" : name === "SIGSTOP" ? "paused" : "running";
    super.signal(name);
  }

  /** Resolves when the process is gone. */
  async gone(): Promise<void> {
    await this.exited;
  }

  /** Asks the process to exit and kills it after a timeout. Resolves with whether it exited cleanly. */
  async end(): Promise<boolean> {
    if (this.condition === "killed") {
      await this.exited;
      return true;
    }
    if (this.condition === "paused") this.signal("SIGCONT");
    // Closing stdin makes it exit.
    void this.closeInput();
    return (await this.overWithin(FAREWELL)).success;
  }

  async #awaitEnd(): Promise<void> {
    const { code, signal } = await this.exited;
    if (this.condition !== "killed") this.condition = "ended";
    this.#conversation.end(
      new Error(`${this.id} has ended with ${signal ?? `code ${code}`}\n${this.stderr.slice(-KEPT_STDERR)}`),
    );
  }

  protected override hear(text: string): void {
    const line: Line = JSON.parse(text);
    if ("status" in line) {
      this.status = line.status;
      if (this.condition === "starting") this.condition = "running";
      return this.onStatus();
    }
    this.#conversation.hear(line);
  }
}
