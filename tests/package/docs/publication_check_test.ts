/** The edits that CONTRIBUTING.md lists for the first publication fit today's pages, and are complete. */

import { assert, assertEquals } from "@std/assert";
import { ROOT } from "../../../support/base/process.ts";
import { readPages } from "../../../support/harness/doc_pages.ts";

const [, SECTION] = Deno.readTextFileSync(`${ROOT}/.github/CONTRIBUTING.md`).split("### The manual's edits\n");

/** What only a page of an unpublished package says. */
const UNPUBLISHED = /not on (?:npm|JSR)|on a registry yet|once it is published|\/path\/to\/democracy\/src\/cli/iu;

/** Returns the rows of the table, with the text of each cell's code spans. */
function edits() {
  const rows = SECTION.match(/^\| `.*/gmu).map((row) => row.split("|").slice(1, -1));
  const spansIn = (cell) => [...cell.matchAll(/(`+)(.+?)\1/gu)].map(([, , text]) => text);
  return rows.map((row) => row.map(spansIn)).map(([paths, [old], [next]]) => ({ paths, old, next }));
}

function patternOf(text) {
  const parts = text.split(/ ?… ?/u).map((part) => part.split(" ").map(RegExp.escape).join("\\s+"));
  return new RegExp(parts.join(".*?"), "gsu");
}

Deno.test("the edits for the first publication apply, and leave no page that calls the package unpublished", async () => {
  const pages = await readPages();
  for (const { paths, old, next } of edits()) {
    for (const path of paths) {
      const [text, pattern] = [pages.get(path), patternOf(old)];
      assertEquals(text.match(pattern)?.length, 1, `${path} should have "${old}" once; update .github/CONTRIBUTING.md`);
      pages.set(path, text.replace(pattern, () => next));
    }
  }
  for (const [path, text] of pages) {
    const [words] = UNPUBLISHED.exec(text.replaceAll(/\s+/gu, " ")) ?? [];
    assert(!words, `.github/CONTRIBUTING.md should have an edit for "${words}" in ${path}`);
  }
});
