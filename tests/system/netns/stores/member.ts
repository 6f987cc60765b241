// deno-lint-ignore-file no-import-prefix
/**
 * An application that knows only its store's URL. It prints its state, and takes commands from stdin.
 *
 * @module
 */

import { Democracy, type Options, type Witness } from "../../../../mod.ts";
import { type Belief, BeliefLog } from "../../../../support/harness/belief.ts";
import { MachineClock } from "../../../../support/harness/clock.ts";
import { readLines } from "../../../../support/harness/lines.ts";
import { print } from "../../../../support/base/process.ts";
import { postgres, redis } from "../../../../src/witness/mod.ts";

/** The package through which a member reaches its store. */
export type Driver = "pg" | "postgres" | "ioredis" | "redis";

/** The program's argument. */
export interface Task {
  readonly driver: Driver;
  readonly url: string;
  readonly options: Pick<Options, "id" | "interval" | "timeout" | "outage" | "patient">;
}

/**
 * "exhaust" takes the pool's only connection, and "refill" returns it. "block" stops the main thread for two outages.
 * "work" declares a loop.
 */
export type Command = "exhaust" | "refill" | "block" | "work" | "close";

/** A line of its output. */
export interface State {
  readonly leads: boolean;
  readonly leader: string | null;
  readonly members: number;
  readonly voters: number;
  readonly error: string | null;
  readonly beliefs: readonly Belief[];
  readonly warnings: readonly string[];
}

interface Store {
  readonly witness: Witness;
  readonly pool?: { connect(): Promise<{ release(): void }> };
  end(): unknown;
}

/** Each member stands for a machine of its own. */
const APART = { proofs: false };
const ignore = (): void => {};
const DRIVERS: Record<Driver, (url: string) => Promise<Store>> = {
  async pg(connectionString) {
    const pool = new (await import("npm:pg@8")).default.Pool({ connectionString, max: 1 }).on("error", ignore);
    return { witness: postgres(pool, APART), pool, end: () => pool.end() };
  },
  async postgres(url) {
    const sql = (await import("npm:postgres@4")).default(url, { onnotice: ignore });
    return { witness: postgres(sql, APART), end: () => sql.end() };
  },
  async ioredis(url) {
    const client = new (await import("npm:ioredis@6")).Redis(url).on("error", ignore);
    return { witness: redis(client, APART), end: () => client.quit() };
  },
  async redis(url) {
    const client = await (await import("npm:redis@6")).createClient({ url }).on("error", ignore).connect();
    return { witness: redis(client, APART), end: () => client.close() };
  },
};

const { driver, url, options }: Task = JSON.parse(Deno.args[0] ?? "");
const store = await DRIVERS[driver](url);
const clock = new MachineClock();
const log = new BeliefLog(() => clock.now());
const warnings: string[] = [];
const warn = (message: string): void => void warnings.push(message);
const logger = { debug: ignore, info: ignore, warn, error: warn };
const democracy = new Democracy({ cluster: "billing", witness: store.witness, logger, ...options });

/** The time between samples, in ms. Each is printed at once, so that a killed process hides none. */
const SAMPLING = 10;
let printed = "";

function report(): void {
  log.sample(democracy);
  const { voters, witness } = democracy.quorum();
  const state: State = {
    leads: democracy.isLeader(),
    leader: democracy.leader()?.id ?? null,
    members: Object.keys(democracy.nodes()).length,
    voters: voters.length,
    error: witness?.error ?? null,
    beliefs: log.beliefs,
    warnings,
  };
  const line = `${JSON.stringify(state)}\n`;
  if (line !== printed) print(printed = line);
}

function block(ms: number): void {
  const never = new Int32Array(new SharedArrayBuffer(4));
  for (const end = performance.now() + ms; performance.now() < end; report()) Atomics.wait(never, 0, 0, SAMPLING);
}

const timer = setInterval(report, SAMPLING);
let held: { release(): void } | undefined;
for await (const command of readLines(Deno.stdin.readable) as AsyncIterable<Command>) {
  if (command === "close") break;
  if (command === "exhaust") held = await store.pool?.connect();
  if (command === "refill") held?.release();
  if (command === "work") void democracy.whileLeading(ignore);
  if (command === "block") block(2 * (options.outage ?? 0));
}
await democracy.close();
clearInterval(timer);
report();
await store.end();
