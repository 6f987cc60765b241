/** `democracy members` in a pod, on a real API server. `asking.ts` has the scenes. */

import { assertEquals } from "@std/assert";
import { reasonAgainstSandbox, runInSandbox } from "../../../support/kubernetes/pods/sandbox.ts";
import { skipIf } from "../../tools.ts";
import { BINARIES } from "./plane.ts";

const why = BINARIES instanceof Error ? BINARIES.message.split("\n")[0] : await reasonAgainstSandbox();

Deno.test(skipIf(why, "control plane: members needs no flags in a pod, and only a role that reads"), async () => {
  assertEquals(await runInSandbox(import.meta.resolve("./asking.ts"), [JSON.stringify(BINARIES)]), 0);
});
