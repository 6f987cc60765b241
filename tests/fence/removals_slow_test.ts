/** What becomes of a runOnce's progress when the job is removed, or its record is lost. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { jobAdmin, JobError, runOnce } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { memoryLease } from "../kubernetes/memory_lease.ts";
import { collecting } from "../../support/harness/logged.ts";
import { quiet } from "../../support/harness/members.ts";
import { mapStore } from "../../support/harness/map_store.ts";
import { startPostgres } from "../../support/harness/servers.ts";
import { serverTest } from "../witness/support.ts";
import { listening, openDatabase } from "./support.ts";

const SCENES = {
  async "a flush neither restarts a runOnce, nor brings back what a removal has ended"(db) {
    await using democracy = new FakeDemocracy({ logger: quiet });
    const found = [];
    const run = (next, options?) =>
      runOnce(democracy, "import", async (run) => found.push(await db.commit(run, next)), options);
    await run("first");
    await jobAdmin(democracy).remove("import");
    await run(undefined);
    await run("second", { store: mapStore() });
    await run(undefined, { store: mapStore() });
    assertEquals(found, [undefined, undefined, undefined, "second"]);
  },

  async "220 removed jobs on a Lease do their work again"(db) {
    const warnings = [];
    await using democracy = new FakeDemocracy({ logger: collecting(warnings, ["warn"]) });
    const store = memoryLease();
    const found = new Set();
    for (let count = 0; count < 440; count++) {
      const name = `tenant-${count % 220}`;
      await runOnce(democracy, name, async (run) => found.add(await db.commit(run, "done")), { store });
      await jobAdmin(democracy).remove(name);
    }
    assertEquals([[...found], warnings], [[undefined], []]);
  },

  async "each first run that finds old progress keeps it and warns, and the warning's cure works"(db) {
    const warnings = [];
    await using democracy = new FakeDemocracy({ logger: collecting(warnings, ["warn"]) });
    const run = async (store) => {
      const found = [];
      await runOnce(democracy, "import", async (run) => {
        found.push(await db.commit(run, "half"), await db.commit(run, "done"));
      }, { store });
      return found;
    };
    assertEquals([await run(memoryLease()), warnings], [[undefined, "half"], []]);
    for (const count of [1, 2]) assertEquals([await run(memoryLease()), warnings.length], [["done", "half"], count]);
    assertMatch(warnings[0], /progress for the job "import".*remove the job/);
    const store = memoryLease();
    await run(store);
    await jobAdmin(democracy).remove("import");
    assertEquals([await run(store), warnings.length], [[undefined, "half"], 3]);
  },

  async "further attempts, and a new call after a failure, find their progress without a warning"(db) {
    const { logger, warnings } = listening();
    await using democracy = new FakeDemocracy({ logger });
    const found = [];
    const work = async (run) => {
      found.push(await db.commit(run, found.length));
      throw new Error("down");
    };
    for (const retries of [1, 0]) {
      await assertRejects(() => runOnce(democracy, "import", work, { retries, backoff: 0 }), JobError);
    }
    assertEquals([found, warnings.filter((text) => text.includes("progress"))], [[undefined, 0, 1], []]);
  },
};

await serverTest(["postgres"], "the progress of a runOnce", async ({ step }) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await using db = openDatabase(server.url);
  for (const [name, scene] of Object.entries(SCENES)) {
    await db.rows(`DROP TABLE IF EXISTS ${db.table}`);
    await step(name, () => scene(db));
  }
});
