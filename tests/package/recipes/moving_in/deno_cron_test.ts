/** The schedule of docs/frameworks/moving-in.md that replaces `Deno.cron`, in virtual time. */

import { assertEquals } from "@std/assert";
import * as jobs from "../../../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../../../src/testing/mod.ts";
import { docBlock } from "../../../../support/harness/doc_pages.ts";

const RECIPE = await docBlock("js", "// In place of Deno.cron");
const WEEK = 7 * 86_400_000;

/** The times of the reports in three weeks, of which the first has a firing before `MOVED_AT`. */
async function reportsOf(recipe: string): Promise<string[]> {
  const main = new Function(
    "jobs",
    "democracy",
    "sendReport",
    recipe.replace(/import (.*) from .*/u, "const $1 = jobs;"),
  );
  await using democracy = new FakeDemocracy({ now: new Date("2030-01-10T00:00:00Z") });
  const reports: string[] = [];
  main(jobs, democracy, (at: Date) => reports.push(at.toUTCString()));
  await democracy.advance(3 * WEEK);
  return reports;
}

Deno.test("the replacement of Deno.cron reports on Mondays at 03:00 UTC, from MOVED_AT on", async () => {
  assertEquals(await reportsOf(RECIPE), ["Mon, 21 Jan 2030 03:00:00 GMT", "Mon, 28 Jan 2030 03:00:00 GMT"]);
});

Deno.test("with the numeric weekday of Deno.cron, the reports come a day late", async () => {
  const [, oldLine] = /Deno\.cron\("report", "(.*?)"/u.exec(RECIPE)!;
  const reports = await reportsOf(RECIPE.replace("0 3 * * MON", oldLine!));
  assertEquals(reports, ["Tue, 22 Jan 2030 03:00:00 GMT", "Tue, 29 Jan 2030 03:00:00 GMT"]);
});
