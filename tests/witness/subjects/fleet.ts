/**
 * The replicas of a service on one store. Each has its own connection, runs a migration and follows a schedule.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { QUICK } from "../../../support/harness/members.ts";
import { until } from "../../../support/harness/waiting.ts";
import { runOnce, schedule } from "../../../src/jobs/mod.ts";
import type { OwnClient, RunningStore } from "./subject.ts";

/** A store that restarts on a busy machine takes its time, and the members then wait for their leases. */
const RECOVERY = 90_000;

interface Replica {
  readonly democracy: Democracy;
  readonly client: OwnClient | undefined;
}

export class Fleet implements AsyncDisposable {
  readonly #store: RunningStore;
  readonly #replicas = new Set<Replica>();
  readonly #tokens: number[] = [];
  readonly #firings: number[] = [];
  readonly #warnings = new Set<string>();
  readonly #watch = setInterval(() => this.#mostLeaders = Math.max(this.#mostLeaders, this.#leaders().length), 5);
  #mostLeaders = 0;
  #migrations = 0;
  #started = 0;

  constructor(store: RunningStore) {
    this.#store = store;
  }

  /** Starts replicas at once, with the URL and with a client in turn. Resolves when all are past the migration. */
  async grow(count: number): Promise<void> {
    await Promise.all(Array.from({ length: count }, () => this.#start(this.#started++ % 2 === 1)));
  }

  /** Closes the leader, and waits for the next. */
  async closeLeader(): Promise<void> {
    await this.#until("a replica leads", () => this.#leaders().length > 0);
    await this.#close(this.#leaders()[0]!);
    await this.works();
  }

  /** Waits for a leader and for the next firing, and checks all that has happened so far. */
  async works(): Promise<void> {
    const fired = this.#firings.length;
    await this.#until("the schedule fires", () => this.#firings.length > fired);
    await this.#until("a replica leads", () => this.#leaders().length > 0);
    assert(this.#mostLeaders <= 1, "two replicas led at once");
    assertEquals(this.#migrations, 1);
    assertEquals(this.#tokens, ascending(this.#tokens), "each leader has a higher token");
    assertEquals(this.#firings, ascending(this.#firings), "each firing runs once");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#watch);
    await Promise.all([...this.#replicas].map((replica) => this.#close(replica)));
  }

  async #start(hasClient: boolean): Promise<void> {
    const client = hasClient ? await this.#store.byClient() : undefined;
    const note = (message: string): void => void this.#warnings.add(message);
    const democracy = new Democracy({
      cluster: "billing",
      source: "127.0.0.1:0",
      witness: client?.witness ?? await this.#store.byUrl(),
      timeout: QUICK.timeout,
      patient: false,
      logger: { debug() {}, info() {}, warn: note, error: note },
    });
    this.#replicas.add({ democracy, client });
    democracy.on("elected", ({ token }) => this.#tokens.push(token));
    let isMigrated = false;
    void runOnce(democracy, "migration", () => this.#migrations++).then(() => isMigrated = true, note);
    await this.#until("the migration is done", () => isMigrated);
    schedule(democracy, "tick", "* * * * * *", ({ at }) => this.#firings.push(at.getTime()));
    await this.#until("the replica is ready", () => democracy.isReady());
  }

  async #close(replica: Replica): Promise<void> {
    await replica.democracy.close();
    this.#replicas.delete(replica);
    await replica.client?.[Symbol.asyncDispose]();
  }

  #leaders(): Replica[] {
    // A lead that passes on between two looks is no overlap, so each is seen twice.
    const leads = ({ democracy }: Replica): boolean => democracy.isLeader();
    return [...this.#replicas].filter(leads).filter(leads);
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    await until(what, condition, RECOVERY).catch((cause) => {
      throw new Error(`${cause.message}\n${[...this.#warnings].join("\n")}`, { cause });
    });
  }
}

function ascending(values: readonly number[]): number[] {
  return [...new Set(values)].sort((one, other) => one - other);
}
