import { assertEquals, assertMatch } from "@std/assert";
import { capture, mustRun } from "../../scripts/base/process.ts";
import { temporaryFolder } from "../repository_copy.ts";

/** A copy that runs as a worker starts no member, so a failure of this test cannot fill the memory. */
const PROGRAM = `
  import { isMainThread } from "node:worker_threads";
  import { Democracy } from "${new URL("../../mod.ts", import.meta.url)}";
  console.log("Started");
  if (!isMainThread) throw new Error("The application runs as the worker");
  await new Democracy({ source: "127.0.0.1:0", peers: [] }).ready.catch((error) => console.log(String(error)));`;

for (const [where, flags] of [["inside", []], ["in a chunk beside", ["--code-splitting"]]]) {
  Deno.test(`with the library ${where} a bundle named main.js, the program starts once and gets the cure`, async () => {
    using folder = temporaryFolder();
    const entries = ["main.js", "other.js"].map((name) => `${folder.cwd}/${name}`);
    for (const entry of entries) await Deno.writeTextFile(entry, PROGRAM);
    await mustRun(Deno.execPath(), ["bundle", "--quiet", ...flags, "--outdir", `${folder.cwd}/dist`, ...entries]);
    const { stdout } = await capture(Deno.execPath(), ["run", "--quiet", "-A", `${folder.cwd}/dist/main.js`]);
    assertEquals(stdout.match(/^Started$/gmu).length, 1, stdout);
    assertMatch(stdout, /^WorkerError: .*"npm:@polis\/democracy".*"workerUrl"/mu);
  });
}
