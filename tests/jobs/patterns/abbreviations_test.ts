import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { schedule } from "../../../src/jobs/mod.ts";
import { withoutAbbreviation } from "../../../src/jobs/patterns/abbreviations.ts";
import { Firings } from "../../../src/jobs/rules/firings.ts";
import { declaredFirings } from "../../../src/jobs/schedules/declared_firings.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";

const MISLEADING = "ACT ART AST BST ECT EST MIT MST NST SST".split(" ");
const NEW_YEAR = Date.parse("2027-01-01T00:00Z");
const placeOf = (timeZone) => new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;

Deno.test("a misleading abbreviation is refused in any spelling, with real zones to choose from", async () => {
  await using member = new FakeDemocracy();
  const declare = (pattern, timezone) => () => schedule(member, "a", pattern, () => {}, { timezone });
  for (const name of MISLEADING) {
    assertThrows(declare(`CRON_TZ=${name} 0 9 * * *`), RangeError, '"CRON_TZ" must be the name of a place');
    assertThrows(declare(`TZ="${name.toLowerCase()}" @daily`), RangeError, "the name of a place");
    const { message } = assertThrows(declare("0 9 * * *", ` ${name} `), RangeError, '"timezone" must be');
    const named = [...message.matchAll(/"(\w+\/[\w/]+)"/gu)].map(([, zone]) => placeOf(zone));
    assertEquals(named.indexOf(placeOf(name)), named.length - 1, message);
  }
  const { message } = assertThrows(declare("0 9 * * *", "Bst"));
  assertMatch(message, /such as "Europe\/London", got "Bst".* "Asia\/Dhaka" keeps its times/u);
});

Deno.test("every other abbreviation that this runtime knows keeps its place, and a record's does too", () => {
  const known = `AET AGT BET CAT CET CNT CST CTT EAT EET GB GMT HST IET IST JST MET NET NZ PLT PNT PRC PRT PST ROC ROK
    UCT UTC VST WET EST5EDT MST7MDT`.split(/\s+/u);
  for (const name of [...known, ...MISLEADING]) assertEquals(placeOf(withoutAbbreviation(name)), placeOf(name), name);
  for (const name of known) assertEquals(declaredFirings("0 9 * * *", name).timezone, name);
  assertEquals(Firings.of({ pattern: "0 9 * * *", timezone: "BST" }).after(NEW_YEAR), NEW_YEAR + 3 * 3_600_000);
});

Deno.test("an interval may keep a misleading abbreviation, which has no effect on it", () => {
  assertEquals(declaredFirings("@every 1h", "BST").after(NEW_YEAR), NEW_YEAR + 3_600_000);
});
