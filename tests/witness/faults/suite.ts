/**
 * The faults of all stores. Every change meets each fault of each store, and further clients follow at night.
 *
 * Each pair of a client and a fault has its own TCP relay, and in a database its own login, so that all run side by
 * side. The restart comes last. What must hold:
 *
 * - A store object holds at most four connections, one when idle, and none after its last member.
 * - Abandoned statements end while the lock is still held, and locked rows do not stop other keys.
 * - Refused calls give the reason, and open few connections. Where the library borrows the application's open
 *   connection instead, it works and warns.
 * - Many jobs whose calls fail cause few round trips. `scenes.ts` has both rates.
 * - Calls work again after the fault. The application's client still works, with the same time limits.
 *
 * The waits are long, so `deno task bench --only store-return` checks how fast a store recovers.
 *
 * MariaDB's replica is a second server with `read_only`. The relay imitates a full MongoDB by hanging up, and the
 * servers of Deno KV and Kubernetes are stand-ins.
 *
 * @module
 */

import { serverTest } from "../support.ts";
import { missingServer } from "../../../support/harness/servers.ts";
import { DENO_KV, S3 } from "./http.ts";
import { LEASE } from "./lease.ts";
import { MONGODB } from "./mongodb.ts";
import { MARIADB, MYSQL } from "./mysql.ts";
import { PGBOUNCER, POSTGRES } from "./postgres.ts";
import { REDIS, REDIS_CLUSTER } from "./redis.ts";
import { partsOf, perform } from "./stage.ts";

const WANTED = Deno.env.get("DEMOCRACY_FAULTS");

/** Registers a test for each store that has clients in the group. */
export async function testFaults(group: "slow" | "nightly"): Promise<void> {
  // Deno runs tests in turn, so the first one starts all stores, and each reports on its own.
  const starts = [];
  let outcomes;

  for (const store of [POSTGRES, PGBOUNCER, REDIS, REDIS_CLUSTER, MARIADB, MYSQL, MONGODB, S3, DENO_KV, LEASE]) {
    const parts = partsOf(store).filter(({ client }) => group === (client.isNightly ? "nightly" : "slow"))
      .filter(({ title }) => new RegExp(WANTED ?? "").test(title));
    if (parts.length === 0) continue;
    const lack = await missingServer(...store.needs);
    const index = starts.length;
    if (lack === undefined) starts.push(() => perform(store, parts));
    await serverTest([], `faults: ${store.name}`, async ({ step }) => {
      const outcome = (await (outcomes ??= Promise.allSettled(starts.map((start) => start()))))[index];
      if (outcome.status === "rejected") throw outcome.reason;
      for (const { title, trial, failure } of parts) {
        const figures = WANTED && trial ? ` [${[`peak ${trial.peak}`, ...trial.figures].join(", ")}]` : "";
        await step(title + figures, () => failure && Promise.reject(failure));
      }
    }, lack);
  }
}
