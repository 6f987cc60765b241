import { assertEquals, assertMatch } from "@std/assert";
import { isRealStore } from "../../src/contracts/store_traits.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { local, postgres } from "../../src/witness/mod.ts";
import { collecting } from "../support/harness/logged.ts";
import { mapStore } from "../support/harness/map_store.ts";

const HOUR = 3_600_000;

/** Returns a store in memory that is otherwise the one of `real`. */
function inMemory(real = {}) {
  return { ...real, ...mapStore() };
}

/** Runs a migration and two hours of a schedule on a fake. */
async function runJobs(store, now) {
  const result = { migrations: 0, firings: 0, warnings: [] };
  await using fake = new FakeDemocracy({ cluster: "billing", now, logger: collecting(result.warnings) });
  await runOnce(fake, "migrate", () => result.migrations++, { store });
  schedule(fake, "report", "0 * * * *", () => result.firings++, { store });
  await fake.advance(2 * HOUR);
  return result;
}

Deno.test("a fake uses a real store, and warns of it once", async () => {
  assertEquals(isRealStore(postgres("postgres://127.0.0.1:1/app", { proofs: false })), true);
  const { migrations, firings, warnings } = await runJobs(inMemory(local("billing").witness));
  assertEquals([migrations, firings, warnings.length], [1, 2, 1]);
  assertMatch(warnings[0], /real store.*billing.*2100-01-01.*leave out the option "store".*jobs remove/u);
  for (const store of [undefined, inMemory()]) assertEquals((await runJobs(store)).warnings, []);
});

Deno.test("a member of a network in memory warns of a real store too, as the job is declared", async () => {
  await using network = memoryNetwork();
  const warnings = [];
  const [member] = network.cluster(1, { cluster: "billing", logger: collecting(warnings) });
  schedule(member, "a", "0 * * * *", () => {}, { store: network.witness() });
  assertEquals(warnings, []);
  schedule(member, "b", "0 * * * *", () => {}, { store: inMemory(local("billing").witness) });
  assertMatch(warnings[0], /real store/u);
});

Deno.test("the cure in the warning of a record from the future lets the jobs run again", async () => {
  const store = inMemory();
  await runJobs(store);
  const soon = (Math.ceil(Date.now() / HOUR) + 0.5) * HOUR;
  const { migrations, firings, warnings } = await runJobs(store, soon);
  assertEquals([migrations, firings], [0, 0]);
  assertMatch(warnings[0], /the time 2100-.*a test.*jobs remove/u);
  for (const name of ["migrate", "report"]) await jobAdmin({ cluster: "billing", store }).remove(name);
  assertEquals(await runJobs(store, soon), { migrations: 1, firings: 2, warnings: [] });
});
