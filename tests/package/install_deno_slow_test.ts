/** Follows the manual's steps for Deno in projects that exist already. */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { docBlock, readPages } from "../../support/harness/doc_pages.ts";
import { ifFull } from "../../support/base/full_run.ts";
import { DenoProject } from "./deno_project.ts";
import { CLONE, run } from "./installs.ts";

const pages = await readPages();
/** Returns the first code span of a page that starts with this text. */
const spanLike = (page, start) => start + pages.get(page).replaceAll(/\s+/gu, " ").split(`\`${start}`)[1].split("`")[0];
const LINK = await docBlock("json", '{\n  "links"');

Deno.test("the README and the manual link the clone in the same way", () => {
  assertEquals(JSON.parse(`{ ${spanLike("README.md", '"links":')} }`), JSON.parse(LINK));
});

for (const hasManifest of [false, true]) {
  const kind = `a project ${hasManifest ? "with" : "without"} a package.json`;

  (hasManifest ? ifFull(Deno.test) : Deno.test)(`${kind} links the clone`, async (t) => {
    using project = new DenoProject();
    await project.create({ hasManifest });
    project.configure(LINK);
    if (hasManifest) project.configure(`{ ${spanLike("docs/reference/installing.md", '"nodeModulesDir":')} }`);
    await project.assertWorks();

    await t.step("the README's member.mjs has the permissions that it needs", async () => {
      project.write("member.mjs", (await docBlock("js", "// member.mjs")).replace(/(?<=peers: )\[.*\]/u, "[]"));
      const command = spanLike("README.md", "deno run --allow-").replace("deno ", "");
      await project.assertElects(`${command} member.mjs 127.0.0.1:0`);
    });
    await t.step("a store finds its driver", async () => {
      await project.deno("add npm:pg@8");
      if (hasManifest) project.configure(`{ "imports": { ${spanLike("docs/reference/installing.md", '"pg":')} } }`);
      await project.assertLoadsDriver();
    });
  });

  (hasManifest ? Deno.test : ifFull(Deno.test))(`${kind} links the tarball`, async (t) => {
    using project = new DenoProject();
    await project.create({ hasManifest });
    await project.linkTarball();
    await project.assertWorks();

    await t.step("a start writes nothing, so replicas can start together and on a read-only file system", async () => {
      // The files are hard links into Deno's cache, so their time of change moves when another test links them too.
      const list = "find node_modules deno.lock -type f -printf '%p %i %T@\\n' -o -printf '%p %C@\\n'";
      const files = () => run(`${list} | sort | cksum`, project);
      const before = await files();
      await project.assertElects("run -A server.ts");
      assertEquals(await files(), before);
    });
    await t.step("git sees the whole package, although the project ignores dist", async () => {
      project.write(".gitignore", "dist\nnode_modules\n");
      assertEquals(await run("git init -q && git ls-files -oi --exclude-standard polis-democracy", project), "");
    });
    await t.step("the project's linter skips the package", () => project.deno("lint"));
    await t.step("a store finds its driver", async () => {
      await project.deno("add npm:pg@8");
      await project.assertLoadsDriver();
    });
    await t.step("the listener of threads.md compiles, also with typed posts", async () => {
      const text = await docBlock("js", "import { BroadcastChannel }");
      const typed = text.replace("Object(event)", spanLike("docs/guides/threads.md", "event as"));
      project.write("plain.ts", text);
      project.write("typed.ts", `import type { BroadcastPost } from "@polis/democracy";\n${typed}`);
      await project.deno("check plain.ts typed.ts");
    });
    await t.step("the clone's command prints manifests", async () => {
      const line = `run -A ${CLONE}/src/cli/mod.ts manifests --name app --image app:1 --witness --secret-name app`;
      assertStringIncludes(await project.deno(line), "kind: Deployment");
    });
  });
}
