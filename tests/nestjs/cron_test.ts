import { assertEquals, assertRejects } from "@std/assert";
import type { FiringContext } from "../../src/jobs/mod.ts";
import { type JobDefaults, Scheduled, type ScheduledOptions } from "../../src/nestjs/mod.ts";
import { capture } from "../../support/base/process.ts";
import { bootstrap, DAY, decorate } from "./application.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

/** Returns the times of day in UTC at which a job fires in its first day, a Friday in January. */
async function firings(pattern: unknown, options: object = {}, defaults?: JobDefaults): Promise<string[]> {
  const times: string[] = [];
  class Service {
    work({ at }: FiringContext): void {
      times.push(at.toISOString().slice(11, 19));
    }
  }
  decorate(Service, "work", Scheduled(pattern as string, options as ScheduledOptions));
  await using running = await bootstrap({ providers: [Service] }, defaults);
  await running.fake.advance(DAY);
  return times;
}

Deno.test("the arguments of @Cron keep their meaning", async () => {
  const tokyo = { timeZone: "Asia/Tokyo" };
  assertEquals(await firings("15 30 09 * * 1-5", { waitForCompletion: true }), ["09:30:15"]);
  assertEquals(await firings("0 12 * * *", { timeZone: "Europe/Berlin" }, tokyo), ["11:00:00"]);
  assertEquals(await firings("0 12 * * *", {}, tokyo), ["03:00:00"]);
  assertEquals(await firings("CRON_TZ=Europe/Berlin 0 12 * * *", {}, tokyo), ["11:00:00"]);
  assertEquals(await firings("0 12 * * *", { utcOffset: 120 }, tokyo), ["10:00:00"]);
  assertEquals(await firings("0 12 * * *", { utcOffset: -300 }), ["17:00:00"]);
  assertEquals(await firings("0 12 * * *", { utcOffset: 0 }, tokyo), ["12:00:00"]);
  assertEquals(await firings("0 12 15 * FRI"), ["12:00:00"]);
  assertEquals(await firings("0 12 * * *", { disabled: true }), []);
});

Deno.test("the arguments of @Cron that would change their meaning are refused", async () => {
  const daily = "0 3 * * *";
  const cases = [
    [new Date(), {}, TypeError, "A Date is not a pattern"],
    ["@weekdays", {}, TypeError, '"pattern"'],
    ["0 0 1-31 * MON", {}, TypeError, "for every day"],
    ["0 0 15 * sun-sat", {}, TypeError, "for every weekday"],
    ["0 0 * * 1/2", {}, TypeError, "includes Sunday"],
    [daily, { utcOffset: 330 }, RangeError, "whole hours"],
    [daily, { utcOffset: "+02:00" }, TypeError, "a number of minutes"],
    [daily, { utcOffset: 60, timeZone: "UTC" }, TypeError, '"utcOffset" must be left out'],
    [daily, { timeZone: "UTC+2" }, RangeError, "the name of a time zone"],
    [daily, { timeZone: "BST" }, RangeError, '"Europe/London"'],
    [daily, { timezone: "UTC" }, TypeError, 'did you mean "timeZone"'],
    [daily, { waitForCompletion: false }, TypeError, "never overlap"],
    [daily, { disabled: "false" }, TypeError, '"disabled"'],
    [daily, { initialDelay: 5 }, TypeError, '"initialDelay" of @Cron'],
    [daily, { name: "x".repeat(61) }, RangeError, "60 bytes"],
  ] as const;
  for (const [pattern, options, Type, message] of cases) {
    await assertRejects(() => firings(pattern, options), Type, message);
  }
});

Deno.test(
  skipIf(LACKS.zoneVariable, "a job without a zone is refused where the process's zone gives other times than UTC"),
  async () => {
    const patterns = ["0 3 * * *", "* * * * MON", "0 0-23/1 * * *", "0 */10 * * * *", "*/5 * * * * *", "@every 1h"];
    const program = `import { zoneOf } from "${new URL("../../src/nestjs/cron.ts", import.meta.url)}";
    console.log(${JSON.stringify(patterns)}.map((pattern) => {
      try { return zoneOf(pattern, {}) ?? "-"; } catch (error) { return error.name; }
    }).join(" "));`;
    const expected = {
      "UTC": "UTC UTC UTC UTC UTC -",
      "Europe/London": "TypeError TypeError UTC UTC UTC -",
      "Asia/Kathmandu": "TypeError TypeError TypeError TypeError UTC -",
    };
    for (const [TZ, line] of Object.entries(expected)) {
      const { stdout, stderr } = await capture(Deno.execPath(), ["eval", program], { env: { TZ } });
      assertEquals(stdout.trim(), line, `${TZ} ${stderr}`);
    }
  },
);
