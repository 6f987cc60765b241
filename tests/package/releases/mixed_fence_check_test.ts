/** Members of a release and of today take turns at saving the progress of one schedule. */

import { assertEquals } from "@std/assert";
import * as today from "../../../src/fence/progress.ts";
import { checkHistories } from "../../fence/histories.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";

const why = await whyNoHistory();

for (const { commit, version } of RELEASES.filter(({ fences }) => fences)) {
  Deno.test(skipIf(why, `no firing repeats a write while ${version} and today share the fence's row`), async () => {
    // Up to 0.5.0, each save of the release drops today's additional entries, so it saves seldom.
    checkHistories([await loadRelease(commit, "fence/progress"), ...Array(9).fill(today)], 10);
  });
}

Deno.test(skipIf(why, "0.6.0 and today read each other's entry for a firing that has saved nothing"), async () => {
  const old = await loadRelease("7a7a5afd", "fence/progress");
  const firings = Array.from({ length: 20 }, (_, at) => ({ at, isTriggered: false }));
  for (const [writer, reader] of [[old, today], [today, old]]) {
    let saved = {};
    for (const firing of firings.slice(1)) {
      saved = writer.withProgress(saved, { firing, resumable: firings.slice(0, 2) }, "done");
    }
    const read = reader.parseSaved(writer.formatSaved(saved));
    const found = firings.slice(0, 3).map((firing) => reader.progressIn(read, { firing }));
    assertEquals(found, [{ value: undefined }, { value: "done" }, undefined]);
  }
});
