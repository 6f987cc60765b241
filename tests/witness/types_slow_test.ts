import { assert } from "@std/assert";
import { capture } from "../../scripts/base/process.ts";

Deno.test("stores: the types of the real clients fit", async () => {
  const files = ["postgres", "redis"].map((store) => `tests/witness/${store}_clients.ts`);
  const { ok, stderr } = await capture(Deno.execPath(), ["check", "--quiet", ...files]);
  assert(ok, stderr);
});
