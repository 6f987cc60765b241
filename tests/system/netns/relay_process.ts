/**
 * A relay in its own namespace, for faults that nftables cannot inject.
 *
 * @module
 */

import { IN_DENO } from "../../../support/harness/member_process.ts";
import { capture, ROOT } from "../../../support/base/process.ts";
import type { Network } from "../../../support/harness/netns/network.ts";
import { Child } from "../../../support/harness/child.ts";
import { until } from "../../../support/harness/waiting.ts";

const PROGRAM = "tests/system/netns/relay_program.ts";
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
export class RelayProcess extends Child {
  readonly #unread: Deeds[] = [];

  /** Starts a relay. Resolves once its sockets are bound. */
  static async start(network: Network, place: string, manners: Manners): Promise<RelayProcess> {
    await capture(IN_DENO.program, ["cache", "--quiet", PROGRAM]);
    const run = [IN_DENO.program, "run", "--quiet", "--cached-only", "-A", PROGRAM, JSON.stringify(manners)];
    const relay = new RelayProcess([...network.enter(place), ...run], { cwd: ROOT, stderr: "inherit" });
    try {
      await relay.#next();
      return relay;
    } catch (error) {
      await relay.end();
      throw error;
    }
  }

  /** Returns the current counters. */
  async deeds(): Promise<Deeds> {
    await this.say("?");
    return await this.#next();
  }

  /** Stops the relay, and kills it if it does not exit in time. */
  async end(): Promise<void> {
    void this.closeInput();
    await this.overWithin(RELAY_ANSWER_TIME);
  }

  protected override hear(line: string): void {
    this.#unread.push(JSON.parse(line));
  }

  async #next(): Promise<Deeds> {
    await until("the relay answers", () => this.#unread.length > 0 || this.isOver, RELAY_ANSWER_TIME);
    if (this.#unread.length === 0) throw new Error("The relay has ended");
    return this.#unread.shift()!;
  }
}
