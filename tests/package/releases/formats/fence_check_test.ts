/** Today's fence reads the entries of a schedule's progress that no fixture holds. */

import { assertEquals } from "@std/assert";
import { parseSaved, progressIn } from "../../../../src/fence/progress.ts";
import { skipIf } from "../../../tools.ts";
import { loadRelease, whyNoHistory } from "../history.ts";

Deno.test(
  skipIf(await whyNoHistory(), "a firing that has saved nothing, one that has, and one that is evicted"),
  async () => {
    const release = await loadRelease("7a7a5afd", "fence/progress");
    const firings = Array.from({ length: 20 }, (_, at) => ({ at, isTriggered: false }));
    let saved = {};
    for (const firing of firings.slice(1)) {
      saved = release.withProgress(saved, { firing, resumable: firings.slice(0, 2) }, "done");
    }
    const read = parseSaved(release.formatSaved(saved));
    const found = firings.slice(0, 3).map((firing) => progressIn(read, { firing }));
    assertEquals(found, [{ value: undefined }, { value: "done" }, undefined]);
  },
);
