import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { schedule } from "../../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { logged } from "../../../support/harness/logged.ts";
import { quiet } from "../../../support/harness/members.ts";

async function warningsOf(pattern, timezone = "UTC") {
  const { warnings, logger } = logged(["warn"]);
  await using member = new FakeDemocracy({ logger });
  schedule(member, "report", pattern, () => {}, { timezone });
  await member.advance(1000);
  return warnings;
}

Deno.test("a line with another meaning gets one warning, with a line for each meaning that gets none", async () => {
  const cases = [
    ["0 12 * * ? *", "AWS", "0 12 * * *", "0 12 * * * *"],
    ["30 6 ? * 2 *", "AWS", "30 6 * * MON", "30 6 * * 2 *"],
    ["0 0 12 ? * 2-6", "Quartz", "0 0 12 ? * MON-FRI", "0 0 12 * * 2-6"],
    ["0 0 12 ? * 6L,2#3 *", "Quartz", "0 0 12 ? * FRI#L,MON#3 *", "0 0 12 * * 6L,2#3 *"],
    ["0 0 */2 * MON", "a crontab", "0 0 */2 * +MON", "0 0 0 */2 * MON *"],
    ["TZ=UTC 0 0 1-7 * */7", "a crontab", "TZ=UTC 0 0 1-7 * +*/7", "TZ=UTC 0 0 0 1-7 * */7 *"],
  ];
  for (const [pattern, origin, meant, literal] of cases) {
    const warnings = await warningsOf(pattern);
    assertEquals(warnings.length, 1, pattern);
    for (const part of [`In ${origin} `, `want "${meant}"`, `write "${literal}"`]) {
      assertStringIncludes(warnings[0], part);
    }
    assertEquals([await warningsOf(meant), await warningsOf(literal)], [[], []]);
  }
});

async function firstDaysOf(pattern) {
  const days = [];
  await using member = new FakeDemocracy({ logger: quiet });
  schedule(member, "report", pattern, ({ at }) => days.push(at.getUTCDate()));
  await member.advance(12 * 86_400_000);
  return days;
}

Deno.test("a line with a day and a weekday keeps its days, and warns with a spelling of each meaning", async () => {
  const cases = [
    ["0 9 1-7 * 1", "0 9 1-7 * +1", "0 0 9 1-7 * 1 *"],
    ["30 0 9 1-7 * Monday", "30 0 9 1-7 * +Monday", "30 0 9 1-7 * Monday *"],
    ["TZ=UTC 40/30 9 1-7 * MON", "TZ=UTC 40/30 9 1-7 * +MON", "TZ=UTC 0 40/30 9 1-7 * MON *"],
  ];
  for (const [pattern, both, either] of cases) {
    const warnings = await warningsOf(pattern);
    assertEquals(warnings.length, 1, pattern);
    for (const part of [`both, write "${both}"`, `either, write "${either}"`]) assertStringIncludes(warnings[0], part);
    assertEquals([await warningsOf(both), await warningsOf(either)], [[], []]);
    assertEquals(await firstDaysOf(both), [4]);
    for (const line of [pattern, either]) assertEquals(await firstDaysOf(line), [1, 2, 3, 4, 5, 6, 7, 11]);
  }
});

Deno.test("the warning has the next firings by the job's clock", async () => {
  const [warning] = await warningsOf("0 12 * * ? *");
  assertStringIncludes(warning, "fires next at 2100-01-01T00:12:00Z, 2100-01-01T01:12:00Z, 2100-01-01T02:12:00Z.");
});

Deno.test("a line with one meaning gets no warning", async () => {
  const lines = ["0 0 12 * * ?", "0 0 12 ? * 0-4", "0 0 12 ? * 1-7", "0 0 12 ? * */2", "0 3 ? * 1", "0 3 */2 * *"];
  const withBothDays = ["0 3 1-31 * SUN-SAT", "0 3 */1 * */1", "0 3 15 * MON#1"];
  for (const pattern of [...lines, ...withBothDays, "@every 1d"]) assertEquals(await warningsOf(pattern), [], pattern);
});

Deno.test("an interval of days warns that it ignores its time zone", async () => {
  assertStringIncludes((await warningsOf("@every 24h", "Asia/Tokyo"))[0], "ignores the time zone");
  assertEquals(await warningsOf("@every 90m", "Asia/Tokyo"), []);
});

Deno.test("a refusal offers the line that is probably meant", async () => {
  await using member = new FakeDemocracy();
  const cases = {
    "0 18 ? * MON-FRI *": "0 18 * * MON-FRI",
    "0/5 * * * ? *": "0/5 * * * *",
    "0 8 1 * ? 2030": "0 0 8 1 * * 2030",
    "'cron(0 12 ? * 6-2 *)'": "0 12 * * FRI-SAT,SUN-MON",
    "rate(5 minutes)": "@every 5m",
    "0 0/5 9 ? * 2": "0 0/5 9 ? * MON",
    "0 0 12 ? * L": "0 0 12 ? * SAT",
    "0 3 * * * root /usr/bin/backup": "0 3 * * *",
    "0 3 * * * php artisan schedule:run": "0 3 * * *",
    "0 3 * * * monitor.sh": "0 3 * * *",
    "0 0 3 * * Monday $HOME/backup": "0 0 3 * * Monday",
    "0 3 * * * # nightly": "0 3 * * *",
    "0 3 * * * Europe/Berlin": "CRON_TZ=Europe/Berlin 0 3 * * *",
    '- cron: "TZ=Asia/Tokyo 0 3 * * *"': "TZ=Asia/Tokyo 0 3 * * *",
    "„0 3 * * 1–5\u200b“": "0 3 * * 1-5",
    "0 9 - 17 * * 1, 3": "0 9-17 * * 1,3",
    "* /5 * * * *": "*/5 * * * *",
    "0 * /2 * * *": "0 */2 * * *",
    "0 0 12 ? * 1/1": "0 0 12 ? * SUN/1",
    "*/90 * * * *": "@every 90m",
    "0 */36 * * *": "@every 36h",
    "0 22-2 * NOV-JAN FRI-SUN": "0 22-23,0-2 * NOV-DEC,JAN FRI-SUN",
    "03:30": "30 3 * * *",
    "every 5 minutes": "@every 5 minutes",
  };
  for (const [pattern, meant] of Object.entries(cases)) {
    assertThrows(() => schedule(member, "report", pattern, () => {}), TypeError, `You probably want "${meant}"`);
  }
  const long = `0 3 * * * /usr/bin/backup${" --verbose".repeat(10)}`;
  assertThrows(() => schedule(member, "report", long, () => {}), RangeError, 'You probably want "0 3 * * *"');
});

Deno.test("a refusal names its cause, and offers no line that would be refused too", async () => {
  await using member = new FakeDemocracy();
  const cases = {
    "0 24 * * *": 'the hour is "24"',
    "0 0 3 * * MOM": 'the weekday is "MOM"',
    "0 0 3 * * MOM 2030": 'the weekday is "MOM"',
    "0 3 * * * Europe/Berlim": 'the weekday is "Europe/Berlim"',
    "H * * * *": "Jenkins",
    "0 3 * *": "has 4",
    "@dayly": "@daily",
    "@reboot /usr/bin/backup": "runOnce",
    "0 25 ? * MON *": 'the month is "MON"',
  };
  for (const [pattern, cause] of Object.entries(cases)) {
    const { message } = assertThrows(() => schedule(member, "report", pattern, () => {}), TypeError, cause);
    assertEquals(message.includes("probably"), false, message);
  }
});
