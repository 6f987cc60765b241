import { assert, assertMatch } from "@std/assert";
import { capture } from "../../../support/base/process.ts";
import { commandsLike } from "../../../support/harness/doc_pages.ts";
import { BINARIES, skip } from "./plane.ts";

const NAME = "the documented script starts one and stops it";

async function runScript(): Promise<void> {
  const [command] = await commandsLike(/^deno run .*control_plane\.ts$/u);
  const { ok, stdout, stderr } = await capture(Deno.execPath(), command!.split(" ").slice(1), { timeout: 280_000 });
  assert(ok, `"${command}" should succeed: ${stdout}${stderr}`);
  assertMatch(stdout, /^kube-apiserver v\S+ answers at /mu);
}

if (BINARIES instanceof Error) skip(NAME, BINARIES);
else Deno.test(`control plane: ${NAME}`, runScript);
