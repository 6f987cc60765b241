/** Today's jobs read and keep `isTriggered`, `lostAt` and `cancelledAt`, which 0.16.0 has added. */

import { assert, assertEquals } from "@std/assert";
import { RELEASES } from "../../../../scripts/release/releases.ts";
import * as jobs from "../../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../../src/testing/mod.ts";
import { mapStore } from "../../../../support/harness/map_store.ts";
import { readFixture } from "../fixtures.ts";
import { MARKED_RUNS, startJob } from "../marked_runs.ts";
import { recordsIn } from "../stores.ts";

function marksIn(texts) {
  const [{ runs }] = recordsIn({ texts }, "democracy-history");
  const [{ entries: [{ cancelledAt }] }] = recordsIn({ texts }, "democracy-commands");
  const { isTriggered, lostAt } = runs.find(({ outcome }) => outcome === "lost");
  return { isTriggered, lostAt, cancelledAt };
}

for (const { commit } of RELEASES.slice(RELEASES.findIndex(({ version }) => version === "0.16.0"))) {
  Deno.test(`${commit}: a lost and a cancelled run keep their marks`, async () => {
    const { now, history, texts } = readFixture(commit, MARKED_RUNS);
    assert(Object.values(marksIn(texts)).every(Boolean), "the fixture should have each field");
    await using network = memoryNetwork();
    await network.advance(now);
    const store = mapStore(texts);
    const { admin } = startJob(jobs, network, store);
    await network.advance(60_000);
    assertEquals(await admin.history("report"), history);

    // A further run makes today's package write the history and the commands again.
    await admin.trigger("report");
    await network.advance(3000);
    assertEquals((await admin.history("report")).length, history.length + 1);
    assertEquals(marksIn(Object.fromEntries(store.texts)), marksIn(texts));
  });
}
