/**
 * The replicas of a service, in real time. Each awaits a migration, and has a schedule that fires and one that is paused.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { Democracy } from "../../mod.ts";
import * as jobs from "../../src/jobs/mod.ts";
import { Registry } from "../protocol/witness/fleet.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { collecting } from "../../support/harness/logged.ts";
import { leaders, QUICK } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";

const OPTIONS = { timeout: QUICK.timeout, outage: 3 * QUICK.timeout, isolation: "none", signals: [], broadcast: false };
const PATIENCE = 90_000;

export class Service implements AsyncDisposable {
  readonly members = [];
  /** The runs of the schedule "tick". */
  readonly runs: { at: number; attempt: number }[] = [];
  readonly warnings: string[] = [];
  readonly tokens: number[] = [];
  migrations = 0;
  /** Whether no replica was ready at some time after the first was. */
  wasDown = false;
  readonly #registry = new Registry();
  readonly #options: object;
  readonly #migrated = new Set();
  readonly #watch = setInterval(() => this.#look(), 10);
  #wasUp = false;
  #hadTwoLeaders = false;

  /** With a `secret`, the replicas also get `peers`, which lists them as a Kubernetes Service does. */
  constructor(secret?: string) {
    const logger = collecting(this.warnings);
    this.#options = { ...OPTIONS, cluster: "billing", logger, ...secret && { secret, peers: this.#registry } };
  }

  /** Starts a replica of this release, and waits until it is ready. */
  async start(options: object): Promise<void> {
    const [source] = await freeAddresses(1);
    const member = new Democracy({ ...this.#options, source, ...options });
    this.members.push(member);
    this.#registry.set(source, true);
    member.on("elected", ({ token }) => this.tokens.push(token));
    await jobs.runOnce(member, "migration", () => this.migrations++, { signal: AbortSignal.timeout(PATIENCE) });
    this.#migrated.add(member);
    jobs.schedule(member, "tick", "* * * * * *", ({ at, attempt }) => this.runs.push({ at: +at, attempt }));
    jobs.schedule(member, "purge", "0 0 1 1 *", () => {});
    await this.until("the replica is ready", () => member.isReady());
  }

  /** Replaces each replica, once its successor is ready. */
  async deploy(options: () => object): Promise<void> {
    for (const old of [...this.members]) {
      await this.start(options());
      await old.close();
      this.members.splice(this.members.indexOf(old), 1);
      this.#registry.set(old.source, false);
    }
  }

  /** Waits until all follow one leader and the schedule fires. Throws if two have ever led, or a token has fallen. */
  async works(): Promise<void> {
    const { length } = this.runs;
    await this.until("all follow one leader", () => {
      const [leader] = leaders(this.members);
      return leader !== undefined && this.members.every((member) => member.leader()?.id === leader.id);
    });
    await this.until("the schedule fires", () => this.runs.length > length);
    assert(!this.#hadTwoLeaders, "two replicas led at once");
    assertEquals(this.tokens, [...new Set(this.tokens)].sort((one, other) => one - other));
  }

  async pause(): Promise<void> {
    await jobs.jobAdmin(this.members[0]).pause("purge");
  }

  async isPaused(): Promise<boolean> {
    return (await jobs.jobAdmin(this.members[0]).list()).find(({ name }) => name === "purge").isPaused;
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    await until(what, condition, PATIENCE, 20).catch((cause) => {
      throw new Error([cause.message, ...new Set(this.warnings)].join("\n"), { cause });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#watch);
    await Promise.all(this.members.map((member) => member.close()));
  }

  #look(): void {
    this.#hadTwoLeaders ||= leaders(this.members).length > 1;
    const isUp = this.members.some((member) => this.#migrated.has(member) && member.isReady());
    this.wasDown ||= this.#wasUp && !isUp;
    this.#wasUp ||= isUp;
  }
}
