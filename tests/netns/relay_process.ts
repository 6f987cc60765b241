/**
 * A relay in its own namespace, for faults that nftables cannot inject.
 *
 * @module
 */

import { IN_DENO } from "../support/harness/member_process.ts";
import { readLines } from "../support/harness/lines.ts";
import { capture, ROOT } from "../support/harness/process.ts";
import type { Network } from "../support/harness/netns/network.ts";
import { sendSignal } from "../support/harness/signals.ts";

const PROGRAM = "tests/netns/relay_program.ts";
const RELAY_ANSWER_TIME = 15_000;

/** The configuration of a relay. */
export interface Manners {
  /** The addresses that the members bind. */
  readonly bound: readonly string[];
  /** The addresses that the members are known by. */
  readonly at: readonly string[];
  /** Maximum delay in ms. Each datagram is delayed independently. */
  readonly jitter: number;
  /** The fraction of datagrams that are duplicated. */
  readonly twice: number;
}

/** A relay's datagram counters. */
export interface Deeds {
  readonly passed: number;
  readonly doubled: number;
  readonly overtaken: number;
}

/** A running relay. */
export class RelayProcess {
  readonly #child: Deno.ChildProcess;
  readonly #stdin: WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>>;
  readonly #lines: AsyncGenerator<string>;

  private constructor(child: Deno.ChildProcess) {
    this.#child = child;
    this.#stdin = child.stdin.getWriter();
    this.#lines = readLines(child.stdout);
  }

  /** Starts a relay. Resolves once its sockets are bound. */
  static async start(network: Network, place: string, manners: Manners): Promise<RelayProcess> {
    await capture(IN_DENO.program, ["cache", "--quiet", PROGRAM]);
    const [command = "", ...enter] = network.enter(place);
    const child = new Deno.Command(command, {
      args: [...enter, IN_DENO.program, "run", "--quiet", "--cached-only", "-A", PROGRAM, JSON.stringify(manners)],
      cwd: ROOT,
      stdin: "piped",
      stdout: "piped",
      stderr: "inherit",
    }).spawn();
    const relay = new RelayProcess(child);
    try {
      await relay.#hear();
      return relay;
    } catch (error) {
      await relay.end();
      throw error;
    }
  }

  /** Returns the current counters. */
  async deeds(): Promise<Deeds> {
    await this.#stdin.write(new TextEncoder().encode("?\n"));
    return await this.#hear();
  }

  /** Stops the relay, and kills it if it does not exit in time. */
  async end(): Promise<void> {
    this.#stdin.close().catch(() => {});
    const timer = setTimeout(() => sendSignal(this.#child, "SIGKILL"), RELAY_ANSWER_TIME);
    while (!(await this.#lines.next()).done);
    await this.#child.status;
    clearTimeout(timer);
  }

  async #hear(): Promise<Deeds> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(
        () => reject(new Error(`The relay said nothing for ${RELAY_ANSWER_TIME} ms`)),
        RELAY_ANSWER_TIME,
      );
    });
    try {
      const { value, done } = await Promise.race([this.#lines.next(), late]);
      if (done) throw new Error("The relay has ended");
      return JSON.parse(value);
    } finally {
      clearTimeout(timer);
    }
  }
}
