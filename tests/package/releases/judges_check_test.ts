/** Shows on small inputs that each check of a release can fail. */

import { assertEquals } from "@std/assert";
import { judgeVisit } from "./records.ts";
import { judgeState } from "./stored.ts";
import { type Edge, judge } from "./upgrade.ts";
import { breaksAmong, judgeFirings } from "./witness_upgrade.ts";

const saying = (lines) => ({ said: (type) => lines[type] ?? [] });

Deno.test("the judge of a state file finds a lost token and a lost vote", () => {
  assertEquals(judgeState({ a: 5 }, [{ name: "a", token: 6, waited: 2000 }]), []);
  assertEquals(judgeState({ a: 5 }, [{ name: "a", token: 4, waited: 1999 }]), [
    'the token of "a" fell from 5 to 4',
    'the stored vote in "a" was not kept',
  ]);
});

Deno.test("the judge of records finds each thing that a member can lose", () => {
  const left = (version, names) => {
    const texts = [
      { "democracy-witness": 1, lineage: "a", version },
      { "democracy-jobs": 1, names },
      { "democracy-job": 2, plan: {}, last: { outcome: "running" }, lease: { duration: 100 } },
      { "democracy-history": 1, runs: [{ at: 0, startedAt: 7 }] },
      { "democracy-commands": 1, entries: [{ name: "old" }] },
    ].map((record) => JSON.stringify(record));
    return { token: 5, firing: { due: 1000, attempt: 1, token: 5 }, contents: { texts } };
  };
  const firing = { due: 1000, attempt: 2, token: 6, waited: 100 };
  const lines = { begin: [{ token: 6 }], firing: [firing], control: [{ paused: ["old"], history: [7] }] };
  const found = (changes, after = left(2, ["old", "new"])) =>
    String(judgeVisit(left(1, ["old"]), after, saying({ ...lines, ...changes }), "new"));
  assertEquals(found({}), "");
  assertEquals(found({}, left(1, ["new"])), "the lineage a does not go on,the list of jobs became new");
  assertEquals(found({ begin: [{ token: 5 }] }), "a token fell although the clock went on");
  assertEquals(found({ migration: [{}] }), "the finished runOnce ran again");
  assertEquals(found({ firing: [{ ...firing, due: 0 }] }), "the schedule went on at 0 in attempt 2, and not at 1000");
  assertEquals(found({ firing: [{ ...firing, waited: 99 }] }), "the schedule went on within the lease in its record");
  assertEquals(found({ control: [{ paused: [], history: [8] }] }), "a pause has ended,the history has lost a run");
});

Deno.test("the judge of a cluster finds members that ignore each other", () => {
  const member = (token) =>
    saying({ begin: [{ type: "begin", name: "", token, at: token }], firing: [{ due: 0 }], migration: [{}] });
  assertEquals(breaksAmong([member(1)]), []);
  assertEquals(breaksAmong([member(1), member(2)]), [
    '"" had two leaders, with tokens 1 and 2',
    "the firing at 0 ran twice",
    "runOnce ran twice",
  ]);
});

Deno.test("the judge of an upgrade finds two leaders, a token that does not grow, and an expired lease", () => {
  const lead = (token: number, from: number, to: number, why = "closed"): Edge[] => [
    { type: "begin", name: "a", token, at: from },
    { type: "end", name: "a", token, at: to, why },
  ];
  assertEquals(judge([...lead(2, 20, 30), ...lead(1, 0, 10)]), []);
  assertEquals(judge([...lead(1, 0, 21), ...lead(2, 20, 30)]), ['"a" had two leaders, with tokens 1 and 2']);
  assertEquals(judge([...lead(2, 0, 10), ...lead(2, 20, 30)]), ['the token of "a" did not grow']);
  assertEquals(judge(lead(1, 0, 10, "lease-expired")), ['the lease of "a" expired']);
});

Deno.test("the judge of a schedule finds a lost firing, a doubled one, and a token that falls", () => {
  const firing = (second: number, token = 1, attempt = 1) => ({ due: 1000 * second, token, attempt, at: attempt });
  assertEquals(judgeFirings([firing(2, 2), firing(1), firing(3, 2)]), []);
  assertEquals(judgeFirings([firing(1), firing(3)], true), ["the firing at 2000 was lost"]);
  assertEquals(judgeFirings([firing(1), firing(1)], true), ["the firing at 1000 ran twice"]);
  assertEquals(judgeFirings([firing(1), firing(1, 2, 2)]), ["the firing at 1000 ran twice"]);
  assertEquals(judgeFirings([firing(1), firing(1, 2, 2)], true), []);
  assertEquals(judgeFirings([firing(1, 2), firing(2)]), ["the token of the firing at 2000 fell"]);
});
