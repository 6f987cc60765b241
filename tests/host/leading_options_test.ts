import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../support/harness/logged.ts";

/** Makes a call twice on a lone member, and returns its warnings and how often the work has run. */
async function outcomeOf(call) {
  await using network = memoryNetwork();
  const { logger, warnings } = logged();
  const [member] = network.cluster(1, { logger });
  let runs = 0;
  for (const name of ["a", "b"]) call(member, () => void runs++, name);
  await network.advance(5000);
  return { warnings, runs };
}

const FORM = "{ backoff: { first: 5000, longest: 60_000 } }";

for (
  const [what, call, text] of [
    ["a number", (member, work) => member.whileLeading(work, { backoff: 60_000 }), FORM],
    ["a text", (member, work) => member.whileLeading(work, { backoff: "1m" }), FORM],
    ["an array", (member, work) => member.whileLeading(work, { backoff: [1000, 5000] }), FORM],
    [
      "a number in a named election",
      (member, work, name) => member.election(name).whileLeading(work, { backoff: 0 }),
      FORM,
    ],
    ["a misspelled field", (member, work) => member.whileLeading(work, { backoff: { frist: 5 } }), 'mean "first"?'],
    ["a number for all options", (member, work) => member.whileLeading(work, 60_000), FORM],
    ["patience", (member, work) => member.whileLeading(work, { patience: 9000 }), "new Democracy() or election()"],
    ["an option of jobs", (member, work) => member.whileLeading(work, { retries: 3 }), 'unknown option "retries"'],
    ["given to lead", (member, work) => member.lead(work, { backoff: 60_000 }), "lead() does not retry"],
    ["given to spread", (member, start, name) => member.spread([name], { start }, { backoff: 60_000 }), '"backoff"'],
  ]
) {
  Deno.test(`an option that is ignored is warned of once, and the work runs: ${what}`, async () => {
    const { warnings, runs } = await outcomeOf(call);
    assertEquals([warnings.length, runs], [1, 2]);
    assertStringIncludes(warnings[0], text);
  });
}

Deno.test("a wrong backoff.first is refused under its own name", async () => {
  await using network = memoryNetwork();
  const [member] = network.cluster(1);
  for (const first of ["60s", NaN, 1e15]) {
    await assertRejects(() => member.whileLeading(() => {}, { backoff: { first } }), Error, '"backoff.first" must be');
  }
});

Deno.test("a valid or absent backoff gives no warning", async () => {
  for (const backoff of [undefined, null, {}, { first: 60_000 }, { first: undefined, longest: 5000 }]) {
    assertEquals(await outcomeOf((member, work) => member.whileLeading(work, { backoff })), { warnings: [], runs: 2 });
  }
});
