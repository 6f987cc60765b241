import { assert, assertMatch } from "@std/assert";
import { capture } from "../../support/harness/process.ts";
import { commandsLike } from "../../doc_pages.ts";
import { HAS_CONTROL_PLANE } from "./plane.ts";

Deno.test("control plane: the documented script starts one and stops it", { ignore: !HAS_CONTROL_PLANE }, async () => {
  const [command] = await commandsLike(/^deno run .*control_plane\.ts$/u);
  const { ok, stdout, stderr } = await capture(Deno.execPath(), command!.split(" ").slice(1), { timeout: 600_000 });
  assert(ok, `"${command}" should succeed: ${stdout}${stderr}`);
  assertMatch(stdout, /^kube-apiserver v\S+ answers at /mu);
});
