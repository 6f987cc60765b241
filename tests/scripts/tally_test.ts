import { assertEquals, assertLess, assertMatch } from "@std/assert";
import { readJUnit, summarize } from "../../scripts/test/tally.ts";
import { skipIf } from "../tools.ts";
import { LACKS } from "../../support/harness/system.ts";

Deno.test("tally: a JUnit report gives each test's name and outcome", () => {
  const report = `<testsuites>
    <testcase name="a &gt; b"></testcase><testcase name="c > &amp;quot;d"/><testcase name="e"><skipped/></testcase>
    <testcase name="f"><skipped type="skipped" message="no Bun"/></testcase>
    <testcase name="g"><failure message="no">&lt;skipped</failure></testcase><testcase name="h"><error/></testcase>
  </testsuites>`;
  assertEquals(readJUnit(report).map(({ name, outcome }) => `${outcome} ${name}`), [
    ...["passed a > b", 'passed c > "d', "skipped e", "skipped f (skipped: no Bun)", "failed g", "failed h"],
  ]);
});

Deno.test("tally: a failure's message follows its name, as one plain line", () => {
  const report = `<testcase name="a"><failure type="Error" message="1 &lt; 2&#10;b&#xA;\n \x1b[31mc"/></testcase>`;
  assertEquals(summarize(readJUnit(report), false).text, "FAILED a\n  1 < 2 b c\n0 passed, 1 failed, 0 skipped");
});

Deno.test("tally: long messages keep both ends, and push no name out of the last 1200 characters", () => {
  const failure = { name: "n".repeat(80), outcome: "failed", message: `first ${"x".repeat(5000)} last` };
  for (const count of [1, 2, 7, 12]) {
    const { text } = summarize(Array(count).fill(failure), false);
    assertLess(text.length, 1100);
    assertMatch(text, count < 12 ? /^(FAILED n+\n {2}first x+…x+ last\n)+0 passed/u : /^(FAILED n+\n)+0 passed/u);
  }
});

const skipped = (reason) => ({ name: skipIf(reason, "b").name, outcome: "skipped" });

Deno.test("tally: skips and failures are named and counted, and a run without a test fails", () => {
  const results = [{ name: "a", outcome: "passed" }, skipped("why")];
  assertEquals(summarize(results, false), {
    ok: true,
    text: "SKIPPED b (skipped: why)\n1 passed, 0 failed, 1 skipped",
  });
  assertEquals(summarize([{ name: "c", outcome: "failed" }], false), {
    ok: false,
    text: "FAILED c\n0 passed, 1 failed, 0 skipped",
  });
  assertEquals(summarize([], false).ok, false);
});

Deno.test(skipIf(LACKS.linux, "tally: in CI, only the listed skips pass"), () => {
  assertEquals(summarize([skipped("this machine has no IPv6")], true).ok, true);
  assertEquals(summarize([skipped("initdb is not installed")], true), {
    ok: false,
    text: "FAILED b (skipped: initdb is not installed): CI may not skip this\n0 passed, 1 failed, 0 skipped",
  });
});
