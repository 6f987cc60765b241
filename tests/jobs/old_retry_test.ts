/** The count of failures follows a schedule's latest firing, whatever becomes of the retry of an older one. */

import { assertEquals } from "@std/assert";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";

const HOUR = 3_600_000;

/** Each row has the outcomes of the hourly firings, the retries by hour, and then `failures` and `latestEnding`. */
const ROWS = [
  ["fail fail fail", [[1, "pass"]], [3, "failed"]],
  ["fail fail fail", [[1, "fail"]], [3, "failed"]],
  ["fail fail fail", [[3, "fail"]], [4, undefined]],
  ["fail fail fail", [[3, "pass"]], [0, undefined]],
  ["fail fail fail", [[3, "pass"], [1, "pass"]], [0, undefined]],
  ["fail fail fail", [[1, "pass"], [2, "pass"], [3, "pass"]], [0, undefined]],
  ["fail fail pass", [[1, "pass"]], [0, undefined]],
  ["fail fail pass", [[1, "fail"]], [0, undefined]],
];

for (const [firings, retries, expected] of ROWS) {
  Deno.test(`${firings}, and the retries ${retries.join(" ")}, leave ${expected[0]} failures`, async () => {
    await using fake = new FakeDemocracy({ now: 0, logger: quiet });
    const outcomes = [...firings.split(" "), ...retries.map(([, outcome]) => outcome)];
    schedule(fake, "a", "0 * * * *", () => outcomes.shift() === "fail" && Promise.reject(new Error("broken")));
    await fake.advance(3.1 * HOUR);
    for (const [hour] of retries) {
      await jobAdmin(fake).retry("a", { at: hour * HOUR });
      await fake.advance(2000);
    }
    const [{ failures, latestEnding }] = await jobAdmin(fake).list();
    assertEquals([outcomes, [failures, latestEnding]], [[], expected]);
  });
}
