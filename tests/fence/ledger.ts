/** A ledger in Postgres, and the processes that write to it. */

import { assert, assertEquals } from "@std/assert";
import { ENDABLE_AGE } from "../../src/fence/waiter.ts";
import { openPool } from "../witness/postgres_clients.ts";
import { follow, type Followed, NPM_IMPORTS } from "../../support/base/process.ts";
import { startPostgres } from "../../support/harness/servers.ts";
import { sendSignal } from "../../support/base/signals.ts";
import { until } from "../../support/harness/waiting.ts";
import { serverTest } from "../witness/support.ts";

/** How long a step may take on a busy machine, in ms. */
const LIMIT = 60_000;

// No constraint stops a double entry. A held commit tells its client, and lasts until a successor waits for it.
const TABLES = `
  CREATE TABLE accounts AS SELECT unnest('{leader,credits,bonus,backfill}'::text[]) AS work, 0 AS balance;
  CREATE TABLE entries (work text, key float8, token float8, is_held boolean, id serial);
  CREATE TABLE faults (work text, point text, signal text);
  CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    RAISE NOTICE 'Committing';
    WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))) LOOP
      PERFORM pg_sleep(0.02);
    END LOOP;
    RETURN NULL;
  END $$;
  CREATE CONSTRAINT TRIGGER hold AFTER INSERT ON entries INITIALLY DEFERRED
    FOR EACH ROW WHEN (NEW.is_held) EXECUTE FUNCTION hold();`;

/** The settings of `ledger_replica.ts`. */
interface Service {
  readonly works: readonly string[];
  readonly isFenced?: boolean;
  readonly quorum?: "none";
}

class Ledger {
  readonly replicas = new Set<Followed>();
  /** What all replicas have printed. Its length marks a moment. */
  readonly lines: { replica: Followed; text: string }[] = [];
  #lastFault = "";

  constructor(readonly pool: ReturnType<typeof openPool>, readonly settings: Service & { url: string }) {}

  /** Waits for a line that begins with `start`, or one of several, and returns the replica that has printed it. */
  async hears(start: string | string[], since = this.lines.length, from?: Followed): Promise<Followed> {
    const starts = [start].flat();
    const find = () =>
      this.lines.slice(since).find(({ replica, text }) =>
        starts.some((each) => text.startsWith(each)) && replica === (from ?? replica)
      );
    const who = from ? `the replica ${from.pid}` : "a replica";
    await until(`${who} prints "${starts.join('" or "')}"${this.#lastFault}`, () => find() !== undefined, LIMIT, 20);
    return find()!.replica;
  }

  /** The distinct numbers that were printed after `start`, in ascending order. */
  numbers(start: string): number[] {
    const found = this.lines.filter(({ text }) => text.startsWith(start));
    return ascending(new Set(found.map(({ text }) => Number(text.slice(start.length)))));
  }

  async start(count = 1): Promise<void> {
    const program = import.meta.resolve("./ledger_replica.ts");
    const args = ["run", "--quiet", "--allow-all", NPM_IMPORTS, program, JSON.stringify(this.settings)];
    await Promise.all(Array.from({ length: count }, () => {
      const rest = { stdout: "", stderr: "" };
      const replica = follow(Deno.execPath(), args, {}, (chunk, stream) => {
        const texts = (rest[stream] + chunk).split("\n");
        rest[stream] = texts.pop()!;
        this.lines.push(...texts.map((text) => ({ replica, text })));
      });
      this.replicas.add(replica);
      return this.hears("ready", 0, replica);
    }));
  }

  async stop(replicas = [...this.replicas]): Promise<void> {
    await Promise.all(replicas.map(async (replica) => {
      sendSignal(replica.pid, "SIGTERM");
      assertEquals((await replica.ended).code, 128 + 15, "the replica should have run until it was stopped");
      this.replicas.delete(replica);
    }));
  }

  /** Replaces the replicas one by one. */
  async deploy(): Promise<void> {
    for (const old of [...this.replicas]) {
      await this.start();
      await this.stop([old]);
    }
  }

  /** Halts the next transaction of the work. Replaces a killed replica, and wakes a frozen one after its successor. */
  async fault(work: string, signal: "SIGKILL" | "SIGSTOP", point: string): Promise<void> {
    await this.hears(`${work} books`);
    const armed = this.lines.length;
    const armedAt = performance.now();
    this.#lastFault = `, after the ${signal} of "${work}" ${point}`;
    await this.pool.query("INSERT INTO faults VALUES ($1, $2, $3)", [work, point, signal]);
    const victim = await this.hears(`${work} halts`, armed);
    const halted = this.lines.length;
    if (signal === "SIGKILL") this.replicas.delete(victim);
    if (signal === "SIGKILL" || this.replicas.size === 1) await this.start();
    await this.hears(`${work} books`, halted);
    if (signal === "SIGKILL") return;
    sendSignal(victim.pid, "SIGCONT");
    const isRefused = this.settings.isFenced !== false && point.startsWith("before");
    const outcomes = [`${work} ${isRefused ? "is refused" : "books"}`];
    // While a killed replica is still a voter, the successor waits for `outage`. It may then end the held commit.
    if (point === "within the commit" && performance.now() - armedAt > ENDABLE_AGE) outcomes.push(`${work} is refused`);
    await this.hears(outcomes, halted, victim);
  }

  /** Reads the work's account and entries in one snapshot. */
  async audit(work: string): Promise<{ keys: number[]; tokens: number[]; lost: number; doubled: number }> {
    const { rows: [{ balance, keys, tokens }] } = await this.pool.query(
      `SELECT balance, array_agg(key ORDER BY key) AS keys, array_agg(token ORDER BY id) AS tokens
       FROM accounts JOIN entries USING (work) WHERE work = $1 GROUP BY balance`,
      [work],
    );
    return { keys, tokens, lost: keys.length - balance, doubled: keys.length - new Set(keys).size };
  }

  /** Asserts that nothing is lost, doubled or late, and that the keys are `step` apart. Returns them. */
  async assertSound(work: string, step?: number): Promise<number[]> {
    const reported = this.numbers(`${work} books`);
    const { keys, tokens, ...damage } = await this.audit(work);
    assertEquals(damage, { lost: 0, doubled: 0 }, work);
    assertEquals(tokens, ascending(tokens), `${work}: no token should commit after a higher one`);
    assert(reported.every((key) => keys.includes(key)), `${work}: each reported commit should be stored`);
    if (step !== undefined) assertEquals(keys, keys.map((_, index) => keys[0]! + index * step), `${work} has a gap`);
    return keys;
  }
}

function ascending(numbers: Iterable<number>): number[] {
  return [...numbers].sort((one, other) => one - other);
}

/** Registers a test that has a ledger of its own. */
export function ledgerTest(name: string, service: Service, play: (ledger: Ledger) => Promise<void>): Promise<void> {
  return serverTest(["postgres"], `ledger: ${name}`, async () => {
    await using server = await startPostgres({ settings: { fsync: "off" } });
    await using pool = openPool(server.url);
    await pool.query(TABLES);
    const ledger = new Ledger(pool, { url: server.url, ...service });
    try {
      await play(ledger);
    } catch (error) {
      const telling = ledger.lines.filter(({ text }) => !text.startsWith("leader books"));
      for (const { replica, text } of telling.slice(-200)) console.log(replica.pid, text);
      throw error;
    } finally {
      for (const replica of ledger.replicas) replica.kill();
      await Promise.all([...ledger.replicas].map(({ ended }) => ended));
    }
  });
}
