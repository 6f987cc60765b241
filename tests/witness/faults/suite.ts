/**
 * The faults of all stores. Every change meets each fault of each store, and further clients follow at night.
 *
 * @module
 */

import { serverTest } from "../support.ts";
import { missingServer } from "../../support/harness/servers.ts";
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
