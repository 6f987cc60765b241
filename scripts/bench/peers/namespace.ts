/**
 * Runs each contender in its own network namespace if possible, so that its packets can be counted.
 *
 * @module
 */

import { ownName } from "../../../support/harness/leftovers.ts";
import { capture, mustRun } from "../../../support/base/process.ts";
import type { Program } from "./contender.ts";

/** A private network namespace, or the host network. */
export class Namespace {
  readonly #name: string | undefined;

  private constructor(name: string | undefined) {
    this.#name = name;
  }

  /** Creates a network namespace if running as root on Linux with `ip` installed. */
  static async make(): Promise<Namespace> {
    if (Deno.build.os !== "linux" || Deno.uid() !== 0) return new Namespace(undefined);
    const name = `${ownName()}_peers`;
    const { ok } = await capture("ip", ["netns", "add", name]);
    if (!ok) return new Namespace(undefined);
    const namespace = new Namespace(name);
    try {
      await mustRun("ip", ["-n", name, "link", "set", "lo", "up"]);
    } catch (error) {
      await namespace.remove();
      throw error;
    }
    return namespace;
  }

  /** The command prefix that runs a program on this network. */
  get enter(): readonly string[] {
    return this.#name === undefined ? [] : ["ip", "netns", "exec", this.#name];
  }

  /** Wraps a command to run on this network. */
  within(command: Program): Program {
    const [program = "", ...args] = [...this.enter, command.program, ...command.args];
    return { program, args };
  }

  /** Returns the packets sent so far, or undefined on the shared host network. `pid` is any process on this network. */
  packets(pid: number): number | undefined {
    if (this.#name === undefined) return undefined;
    return Number(/^\s*lo:\s*\d+\s+(\d+)/mu.exec(Deno.readTextFileSync(`/proc/${pid}/net/dev`))?.[1]);
  }

  async remove(): Promise<void> {
    if (this.#name !== undefined) await capture("ip", ["netns", "delete", this.#name]);
  }
}
