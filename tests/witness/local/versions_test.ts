/** Compare-and-swap on files, against a rival. `processes_slow_test.ts` pauses a call at each of its steps. */

import { assertEquals, assertRejects } from "@std/assert";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { readText, swapText } from "../../../src/witness/local/versions.ts";
import { inDirectory } from "./directory.ts";

const { signal } = new AbortController();
const draftsIn = (folder) => readdirSync(folder).filter((name) => name.startsWith("draft."));

/** Swaps "a" for "b", and lets `rival` act once, when the swap has made its draft. Returns the outcome and the text. */
async function swapAgainst(folder, rival) {
  await swapText(folder, undefined, "a", signal);
  let hasActed = false;
  // A call checks its signal whenever it looks for the latest version.
  const throwIfAborted = () => {
    if (hasActed || draftsIn(folder).length === 0) return;
    hasActed = true;
    rival();
  };
  return [await swapText(folder, "a", "b", { throwIfAborted }), await readText(folder, signal), hasActed];
}

Deno.test(
  "a swap fails if a rival writes while it makes its draft",
  inDirectory(async (folder) => {
    assertEquals(await swapAgainst(folder, () => writeFileSync(`${folder}/record.2`, "rival")), [false, "rival", true]);
  }),
);

Deno.test(
  "a swap whose draft is pruned begins again",
  inDirectory(async (folder) => {
    assertEquals(await swapAgainst(folder, () => rmSync(`${folder}/${draftsIn(folder)[0]}`)), [true, "b", true]);
  }),
);

Deno.test(
  "pruning removes a paused writer's draft, and a pruned folder without a version is not taken for a new one",
  inDirectory(async (folder) => {
    await swapText(folder, undefined, "a", signal);
    writeFileSync(`${folder}/draft.paused`, "");
    await swapText(folder, "a", "b", signal);
    assertEquals(readdirSync(folder).sort(), ["pruned", "record.2"]);
    rmSync(`${folder}/record.2`);
    await assertRejects(() => readText(folder, signal), Error, "is missing");
  }),
);
