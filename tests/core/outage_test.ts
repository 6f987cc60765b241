/** The choice of a set's outage. `tests/protocol/events/table.txt` shows what each rule costs and gains. */

import { assertEquals, assertMatch } from "@std/assert";
import { chooseOutage } from "../../src/core/witness/outage.ts";
import { outageText } from "../../src/worker/diagnostics/outage_text.ts";

const [SHORT, LONG] = [15_000, 120_000];

/** Each letter is a member on that machine and host. It is new if the letter is a capital. */
function circumstancesOf(voting, others, { config, ...more } = {}) {
  const members = [...voting, ...others].map((letter, index) => {
    const machine = letter.toLowerCase().charCodeAt(0);
    const uptime = letter === letter.toLowerCase() ? LONG : LONG - 1;
    return { voter: { address: `10.0.0.${machine}:${index}`, boot: String(index) }, machine, uptime, votes: true };
  });
  return {
    config: { outage: LONG, shortOutage: SHORT, isAdaptive: true, ...config },
    voters: members.slice(0, voting.length),
    uptimes: members.map(({ uptime }) => uptime),
    terminating: [],
    isPeerCutOff: false,
    isDamped: false,
    ...more,
  };
}

const PLAIN = { isAdaptive: false };
const fixedBy = (outageFixedBy) => ({ config: { outage: 40_000, shortOutage: 40_000, outageFixedBy } });
const [FIRST, FOURTH] = ["10.0.0.97:0", "10.0.0.100:3"];

const TABLE = [
  // Voters, other members, other circumstances, outage, reason, its text
  ["abc", "", {}, LONG, "settled", /most members have run for 120 s/],
  ["ab", "a", {}, LONG, "settled"],
  ["aabb", "", {}, LONG, "settled"],
  ["abC", "", {}, LONG, "settled"],
  ["abc", "DE", {}, LONG, "settled"],
  ["abc", "d", { terminating: [FOURTH] }, LONG, "settled"],
  ["a", "", {}, SHORT, "one-voter", /only one voter/],
  ["aaa", "", {}, SHORT, "one-domain", /on one machine/],
  ["AAA", "", {}, SHORT, "one-domain"],
  ["ABC", "", {}, SHORT, "new-members", /members have run for less than 120 s/],
  ["abc", "DEF", {}, SHORT, "new-members"],
  ["aBC", "aa", {}, SHORT, "new-voters", /no two voters on different machines/],
  ["aab", "", {}, SHORT, "lopsided", /holds most voters/],
  ["abc", "", { terminating: [FIRST] }, SHORT, "terminating", /is terminating/],
  ["abc", "", { isPeerCutOff: true }, SHORT, "cut-off", /unable to reach the voters/],
  ["abc", "", { isDamped: true }, SHORT, "damped", /again and again/],
  ["abc", "DEF", { isDamped: true }, SHORT, "new-members"],
  ["abc", "", { uptimes: [] }, SHORT, "leaving", /are leaving/],

  ["AA", "", { config: PLAIN }, LONG, "several-voters", /"adaptiveOutage" is off/],
  ["ab", "", { config: PLAIN, isPeerCutOff: true, terminating: [FIRST], isDamped: true }, LONG, "several-voters"],
  ["aa", "", { config: PLAIN, isPeerCutOff: true }, SHORT, "cut-off"],
  ["a", "", { config: PLAIN }, SHORT, "one-voter"],
  ["ab", "", { config: PLAIN, uptimes: [] }, SHORT, "leaving"],

  ["A", "", fixedBy("option"), 40_000, "option", /the option is set/],
  ["abc", "", fixedBy("store"), 40_000, "store", /can lose its record/],
  ["abc", "", fixedBy("former-lock"), 40_000, "former-lock", /former lock/],
];

for (const [voters, others, more, outage, reason, text] of TABLE) {
  Deno.test(`voters ${voters} beside ${others || "nobody"} get ${outage} ms as ${reason}: ${JSON.stringify(more)}`, () => {
    assertEquals(chooseOutage(circumstancesOf(voters, others, more)), { outage, reason });
    if (text) {
      assertMatch(
        outageText({ length: outage, outlasts: 0, settlesAfter: LONG, cause: { reason, domain: "machine" } }),
        text,
      );
    }
  });
}
