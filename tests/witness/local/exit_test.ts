import { assertEquals } from "@std/assert";
import { capture, NPM_IMPORTS } from "../../../support/base/process.ts";
import { temporaryFolder } from "../../repository_copy.ts";

Deno.test("a voter that exits without close() warns of nothing, because its end is proved", async () => {
  using folder = temporaryFolder();
  const program = `import { Democracy } from "@polis/democracy";
    import { local } from "@polis/democracy/witness";
    const democracy = new Democracy({ ...local("billing", { directory: Deno.args[0] }), timeout: 60_000 });
    await democracy.lead(() => new Promise((go) => setTimeout(go, 50)));
    Deno.exit(7);`;
  await Deno.writeTextFile(`${folder.cwd}/main.mjs`, program);
  const args = ["run", "-A", "--quiet", NPM_IMPORTS, `${folder.cwd}/main.mjs`, `${folder.cwd}/state`];
  const { code, stderr } = await capture(Deno.execPath(), args, { timeout: 60_000 });
  // The tests may run in a container whose first process is a shell.
  assertEquals([code, stderr.replace(/^democracy: This process was started by .*\n/mu, "")], [7, ""]);
});
