/**
 * The hook of docs/reference/failed-work.md that ends the process, beside main code that exits once the member has
 * closed.
 */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { pathToFileURL } from "node:url";
import { capture, ROOT } from "../../../support/base/process.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { STEADY } from "../../../support/harness/members.ts";

const HOOK = await docBlock("js", "// Ends the process at the first failure.");
const SOURCE = pathToFileURL(ROOT).href;

/** Runs a program whose schedule fails. Its tracker never finishes a flush, so the main code always exits first. */
async function exitCodeWith(hook) {
  using folder = temporaryFolder();
  const program = `
    import process from "node:process";
    import { Democracy } from "${SOURCE}/mod.ts";
    import { schedule } from "${SOURCE}/src/jobs/mod.ts";
    import { local } from "${SOURCE}/src/witness/mod.ts";
    const options = { ...local("shop", { directory: "./records" }), timeout: ${STEADY.timeout} };
    const Sentry = { captureException: ({ message }) => console.log(message), flush: () => new Promise(() => {}) };
    ${hook}
    schedule(democracy, "report", "* * * * * *", () => Promise.reject(new Error("broken")));
    await democracy.whileLeading(() => {});
    await democracy.close();
    process.exit();`;
  Deno.writeTextFileSync(`${folder.cwd}/main.mjs`, program);
  const args = ["run", "--quiet", "-A", "--no-check", `--config=${ROOT}/deno.json`, "main.mjs"];
  const { code, stdout, stderr } = await capture(Deno.execPath(), args, { cwd: folder.cwd });
  assertStringIncludes(stdout, "broken", stderr);
  return code;
}

Deno.test("a failure exits with 1, but only if the hook sets the code before it closes", async () => {
  assertEquals(await exitCodeWith(HOOK), 1);
  assertEquals(await exitCodeWith(HOOK.replace("process.exitCode = 1;", "").replace("exit()", "exit(1)")), 0);
});
