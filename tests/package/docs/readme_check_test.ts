/** What the README must keep, although other pages have it too. */

import { assert, assertEquals } from "@std/assert";
import { docBlocks, readPages } from "../../../support/harness/doc_pages.ts";

const readme = (await readPages()).get("README.md").replaceAll(/\s+/gu, " ");

Deno.test("the README has both registries, the BroadcastChannel, and one true sentence on dnt", () => {
  const texts = [
    "`deno add jsr:@polis/democracy`",
    "`npm install @polis/democracy`",
    'new BroadcastChannel("democracy")',
    "Releases for npm are built with dnt.",
  ];
  assertEquals(texts.filter((text) => !readme.includes(text)), []);
  assertEquals(readme.match(/\bdnt\b/gu).length, 1, "a build in a clone does not use dnt");
});

Deno.test("the README opens with a program, the demo and the tests, and its programs are whole files", async () => {
  const blocks = (await docBlocks()).filter(({ path }) => path === "README.md");
  assert(/local\(.*whileLeading/su.test(blocks[0].text), blocks[0].text);
  assertEquals(blocks[1].text.match(/task \S+/gu), ["task demo", "task test"]);
  for (const { text } of blocks.filter(({ language }) => ["js", "ts"].includes(language))) {
    assert(/^\/\/ \w+\.(mjs|ts)\nimport /u.test(text), text);
  }
});
