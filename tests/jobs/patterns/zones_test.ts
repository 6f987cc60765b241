import { assertEquals, assertMatch } from "@std/assert";
import process from "node:process";
import { schedule } from "../../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";

/** Declares two jobs. The real environment is shared with the tests that run in parallel, so it is only hidden. */
async function warningsWith(environment, pattern = "0 3 * * *", options = {}) {
  const [warnings, { env }] = [[], process];
  const logger = collecting(warnings, ["warn"]);
  await using member = new FakeDemocracy({ logger });
  process.env = environment;
  try {
    for (const name of ["a", "b"]) schedule(member, name, pattern, () => {}, options);
  } finally {
    process.env = env;
  }
  await member.advance(0);
  return warnings;
}

Deno.test("each member says once that it ignores TZ or CRON_TZ", async () => {
  const cases = [
    [{ TZ: "Asia/Tokyo" }, /by UTC.* TZ is "Asia\/Tokyo".* to "Asia\/Tokyo"/],
    [{ TZ: "UTC", CRON_TZ: "Asia/Tokyo" }, /CRON_TZ is "Asia\/Tokyo"/],
    [{ TZ: ":/usr/share/zoneinfo/Europe/London", CRON_TZ: "" }, / to "Europe\/London"/],
    [{ TZ: "UTC-9" }, /TZ is "UTC-9".* to a name such as/],
    [{ TZ: "BST" }, /TZ is "BST".* to a name such as/],
    [{ CRON_TZ: "cst" }, /CRON_TZ is "cst".* to a name such as/],
  ];
  for (const [environment, expected] of cases) {
    const warnings = await warningsWith(environment);
    assertEquals(warnings.length, 1);
    assertMatch(warnings[0], expected);
  }
});

Deno.test("nothing is said of a name for UTC, or to a job that has a zone or needs none", async () => {
  for (const TZ of ["", "UTC", ":UTC", "Etc/UTC", "UTC0", "GMT", "Etc/GMT+0", "/usr/share/zoneinfo/Zulu"]) {
    assertEquals(await warningsWith({ TZ }), [], TZ);
  }
  const tokyo = { TZ: "Asia/Tokyo" };
  assertEquals(await warningsWith({ TZ: "Asia/Tokyo", CRON_TZ: "UTC" }), []);
  assertEquals(await warningsWith(tokyo, "0 3 * * *", { timezone: "UTC" }), []);
  assertEquals(await warningsWith(tokyo, "CRON_TZ=UTC 0 3 * * *"), []);
  assertEquals(await warningsWith(tokyo, "@every 90m"), []);
});

Deno.test("a schedule needs no permission to read the environment", { permissions: { env: false } }, async () => {
  await using member = new FakeDemocracy();
  assertEquals(schedule(member, "a", "0 3 * * *", () => {}).next(), new Date("2100-01-01T03:00Z"));
});
