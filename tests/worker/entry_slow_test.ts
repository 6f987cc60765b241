import { assertEquals, assertMatch } from "@std/assert";
import { capture, mustRun } from "../../support/base/process.ts";
import { temporaryFolder } from "../repository_copy.ts";

/** The third copy ends the process, so a failure of this test cannot fill the memory. */
const PROGRAM = `
  import { Democracy } from "${new URL("../../mod.ts", import.meta.url)}";
  Deno.writeTextFileSync("starts", ".", { append: true });
  if (Deno.statSync("starts").size > 2) Deno.kill(Deno.pid, "SIGKILL");
  await new Democracy({ source: "127.0.0.1:0", peers: [] }).ready;`;

for (const [where, flags] of [["inside", []], ["in a chunk beside", ["--code-splitting"]]]) {
  Deno.test(`with the library ${where} a bundle named main.js, the program starts once and gets the cure`, async () => {
    using folder = temporaryFolder();
    const entries = ["main.js", "other.js"].map((name) => `${folder.cwd}/${name}`);
    for (const entry of entries) await Deno.writeTextFile(entry, PROGRAM);
    await mustRun(Deno.execPath(), ["bundle", "--quiet", ...flags, "--outdir", `${folder.cwd}/dist`, ...entries]);
    // Another entry cannot know that main.js is not the worker, so it starts one copy, which fails.
    for (const [entry, starts] of [["main.js", "."], ["other.js", ".."]]) {
      await Deno.writeTextFile(`${folder.cwd}/starts`, "");
      const { stderr } = await capture(Deno.execPath(), ["run", "--quiet", "-A", `dist/${entry}`], { cwd: folder.cwd });
      assertEquals(await Deno.readTextFile(`${folder.cwd}/starts`), starts, stderr);
      assertMatch(stderr, /WorkerError: .*"npm:".*"workerUrl"/u);
    }
  });
}
