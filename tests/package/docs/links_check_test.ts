/** Links resolve in the repository and in the JSR package. `tests/package/npm/suite/package.mjs` checks the npm tarball. */

import { assert, assertEquals } from "@std/assert";
import { dirname, relative } from "node:path/posix";
import { capture, ROOT } from "../../../support/base/process.ts";
import { pagePaths } from "../../../support/base/pages.ts";
import { documentPaths } from "../../../scripts/npm/documents.ts";
import { packingDeno } from "../../../support/base/runtimes.ts";
import { jsrFiles } from "../../../scripts/release/jsr.ts";
import { examplePaths } from "../../examples.ts";
import { brokenLinks } from "../npm/suite/links.mjs";

const read = (path: string): string => Deno.readTextFileSync(`${ROOT}/${path}`);

Deno.test("the link checker finds a missing file and a missing heading", () => {
  const files: Record<string, string> = {
    "a.md": "# A\n[1](b/b.md#why-x) [2](#a) [3](https://example.com) [4](c.md) [5](b/b.md#comment)",
    "b/b.md": "## Why `x`?\n[6](../a.md) [7](a.md)\n```sh\n# comment\nf[0](x)\n```",
  };
  const broken = brokenLinks(Object.keys(files), (path) => files[path]!);
  assertEquals(broken, ["a.md: c.md", "a.md: b/b.md#comment", "b/b.md: a.md"]);
});

Deno.test("every link leads to an example or a document that the packages ship, and to a heading in it", async () => {
  const examples = examplePaths().flatMap((path) => [path, dirname(path), `${dirname(path)}/`]);
  const paths = [...await documentPaths(), ...examples, ".github/CONTRIBUTING.md", ".github/SECURITY.md"];
  assertEquals(brokenLinks(paths, read), [], "fix these links; name source files in backticks instead of linking them");
});

Deno.test("the table of contents links to every page", async () => {
  const contents = "docs/README.md";
  const pages = (await pagePaths()).filter((path) => path !== contents).map((path) => relative("docs", path));
  assertEquals(pages.filter((path) => !read(contents).includes(`](${path}`)), [], "these pages have no link");
});

Deno.test("each users' page begins with a link to the table of contents, and with its group there", async () => {
  const groups = read("docs/README.md").split("\n## ").slice(1);
  const pages = (await pagePaths()).filter((path) => /^docs\/(?!README|internals\/)/u.test(path));
  assert(pages.length > 0);
  for (const path of pages) {
    const group = groups.find((text) => text.includes(`](${relative("docs", path)})`))?.split("\n")[0];
    const line = `[Manual](../README.md) › ${group}`;
    assertEquals(read(path).split("\n\n")[1], line, `put this line under the title of ${path}`);
  }
});

/** What the messages of released programs tell their reader to look up. A release cannot change, so these must stay. */
const PRINTED_TARGETS = [
  { path: "docs/reference/options.md", text: "\n## A blocked main thread\n" },
  { path: "docs/reference/options.md", text: "\n| `stallTimeout` " },
  { path: "README.md", text: '"replace this with a random string"' },
];

Deno.test("the manual still has what released programs refer to", () => {
  assertEquals(PRINTED_TARGETS.filter(({ path, text }) => !read(path).includes(text)), [], "keep these, or a pointer");
});

Deno.test("the JSR package has every document, and its links resolve", async () => {
  const args = ["publish", "--dry-run", "--allow-dirty", "--no-check"];
  const { ok, stderr } = await capture(await packingDeno(), args, { env: { NO_COLOR: "1" } });
  assert(ok, `the dry run should succeed:\n${stderr}`);
  const root = new URL("../../../", import.meta.url).href;
  const paths = stderr.split(/\s+/u).filter((word) => word.startsWith(root)).map((url) => url.slice(root.length));
  const missing = (await documentPaths()).filter((path) => !paths.includes(path));
  assertEquals(missing, [], "add these to publish.include in deno.json");
  assertEquals(paths.filter((path) => path.startsWith("examples/")), []);
  const changed = await jsrFiles();
  assertEquals(brokenLinks(paths, (path) => changed.get(path) ?? read(path)), [], "these links are broken on JSR");
});
