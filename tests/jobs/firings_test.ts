import { assertEquals, assertThrows } from "@std/assert";
import { Firings } from "../../src/jobs/firings.ts";

function between(pattern, timezone, from, to) {
  const [firings, times] = [new Firings(pattern, timezone), []];
  for (let at = firings.after(Date.parse(from)); at < Date.parse(to); at = firings.after(at)) times.push(at);
  return times.map((at) => new Date(at).toISOString().slice(5, 16));
}

Deno.test("a daily job runs once on the days on which summer time begins and ends", () => {
  const berlin = (from, to) => between("30 2 * * *", "Europe/Berlin", from, to);
  assertEquals(berlin("2027-03-27", "2027-03-30"), ["03-27T01:30", "03-28T01:00", "03-29T00:30"]);
  assertEquals(berlin("2027-10-30", "2027-11-02"), ["10-30T00:30", "10-31T00:30", "11-01T01:30"]);
});

Deno.test("a frequent job keeps its pace through both changes", () => {
  const berlin = (day) =>
    between("*/30 * * * *", "Europe/Berlin", `${day}T00:10Z`, `${day}T02:40Z`).map((at) => at.slice(6));
  for (const day of ["2027-03-28", "2027-10-31"]) {
    assertEquals(berlin(day), ["00:30", "01:00", "01:30", "02:00", "02:30"]);
  }
});

Deno.test("the next and the last firing agree from any moment around a change", () => {
  const changes = [["Europe/Berlin", "2027-10-31T01:00Z"], ["America/New_York", "2027-03-14T07:00Z"], [
    "Australia/Lord_Howe",
    "2027-04-03T15:00Z",
  ]];
  for (const [timezone, change] of changes) {
    for (const pattern of ["30 2 * * *", "45 1 * * *", "*/20 * * * *", "0 * * * *"]) {
      const [firings, middle] = [new Firings(pattern, timezone), Date.parse(change)];
      const [since, all] = [middle - 30 * 3_600_000, []];
      for (let at = since; at < middle + 30 * 3_600_000;) all.push(at = firings.after(at));
      for (let now = middle - 7_200_000; now <= middle + 7_200_000; now += 1_020_000) {
        const what = `${pattern} in ${timezone} at ${new Date(now).toISOString()}`;
        assertEquals([firings.after(now), firings.last(since, now)], [
          all.find((at) => at > now),
          all.findLast((at) => at <= now),
        ], what);
      }
    }
  }
});

Deno.test("the last firing is found among millions", () => {
  const now = Date.parse("2027-06-01T12:00:00.500Z");
  assertEquals(new Firings("* * * * * *").last(0, now), now - 500);
  assertEquals(new Firings("* * * 1 1 *").last(0, now), Date.parse("2027-01-01T23:59:59Z"));
  assertEquals(new Firings("0 3 * * *").last(now - 1000, now), undefined);
});

Deno.test("a pattern is read as people type it, or refused with the reason", () => {
  assertEquals(between(" 0\t3  * * MON\n", " UTC ", "2027-01-01", "2027-01-10"), ["01-04T03:00"]);
  assertEquals(between("@daily", undefined, "2027-01-01", "2027-01-03"), ["01-02T00:00"]);
  for (const pattern of ["", "* * *", "61 * * * *", "every day", "2027-01-01T00:00:00", '"0 3 * * *"', "@reboot", 5]) {
    assertThrows(() => new Firings(pattern), TypeError, '"pattern" must be a cron pattern');
  }
  assertThrows(() => new Firings("0 0 30 2 *"), RangeError, "fires at some time");
  assertThrows(() => new Firings(`${"1,".repeat(60)}1 * * * *`), RangeError, "at most 100 bytes");
  assertThrows(() => new Firings("* * * * *", "Berlin"), RangeError, '"timezone"');
});
