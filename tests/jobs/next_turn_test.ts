/** When a member may take a step that is due, and why it waits. Times are in ms. */

import { assertEquals } from "@std/assert";
import { nextTurn } from "../../src/jobs/rules/next_turn.ts";

const NOW = 100_000;
const DONE = { last: { runner: "other", outcome: "succeeded" } };
const OWN = { last: { runner: "self", outcome: "succeeded" } };
const RUNNING = { last: { runner: "other", outcome: "running" } };
const LEASED = { ...RUNNING, lease: { duration: 8000 } };
const BRIDGED = { ...RUNNING, lease: { duration: Number.MAX_SAFE_INTEGER, leaderWaits: 6000 } };
const RESTORED = { ...DONE, isRestored: true };

/** A member that may bypass the election, in a cluster where another member leads the job. */
const follower = (more) => ({ dueFor: 0, settle: 0, leaderGrace: 0, isBesideListed: false, ...more });
const LEADERLESS = follower({ vacantFor: 2000 });
const UNLISTED = follower({ vacantFor: 2000, isBesideListed: true });

function factsOf({ age = 0, readAgo = 0, ...row }) {
  const record = "record" in row ? row.record : DONE;
  const base = { text: JSON.stringify(record), record, seenAt: NOW - age, readAt: NOW - readAgo };
  return { id: "self", now: NOW, base, age, lateBy: 0, rerun: true, isRunnerAlive: true, role: "leader", ...row };
}

const textOf = (turn) => turn === "now" ? turn : `${turn.reason} ${turn.ms}`;

// Unless a row says otherwise: this member leads, and has just read that another member's run has succeeded.
// deno-fmt-ignore
const TURNS = [
  ["the leader acts at once",                       {},                                                              "now"],
  ["the leader takes over a run without a lease",   { record: RUNNING },                                             "now"],
  ["no other member does",                          { record: RUNNING, role: LEADERLESS },                           "lease Infinity"],
  ["the leader waits for a lease in the record",    { record: LEASED, age: 3000 },                                   "lease 5000"],
  ["any member acts after that lease",              { record: LEASED, age: 8000, role: LEADERLESS },                 "now"],
  ["the leader waits for leaderWaits",              { record: BRIDGED, age: 1000 },                                  "lease 5000"],
  ["the store's return gives the runner time",      { record: RUNNING, age: 60_000, storeFailedAt: NOW - 4999 },     "runner 5000"],
  ["an older failure does not",                     { record: RUNNING, storeFailedAt: NOW - 5000 },                  "now"],
  ["nor does one after the run's end",              { storeFailedAt: NOW },                                          "now"],
  ["without rerun, a live runner gets time",        { record: RUNNING, rerun: false, age: 1000 },                    "runner 4000"],
  ["a dead one gets none",                          { record: RUNNING, rerun: false, isRunnerAlive: false },         "now"],
  ["a restored record may be outdated",             { record: RESTORED, age: 1000 },                                 "runner 4000"],
  ["unless this member made its last run",          { record: { ...OWN, isRestored: true } },                        "now"],
  ["a leader with an obstacle stands aside",        { yieldTime: 500, age: 9000, lateBy: 100 },                      "standing aside 400"],
  ["it does so again after each write",             { yieldTime: 500, age: 200, lateBy: Infinity },                  "standing aside 300"],
  ["it acts if no other member has",                { yieldTime: 500, age: 500, lateBy: 500 },                       "now"],
  ["a member that needs the lead never acts",       { role: "needs lead", age: 60_000 },                             "leader Infinity"],
  ["a follower leaves the step to the leader",      { role: follower({ dueFor: 3999 }), age: 9000 },                 "leader Infinity"],
  ["it acts if the leader leaves it undone",        { role: follower({ dueFor: 4000 }), age: 9000 },                 "now"],
  ["only a read shows that",                        { role: follower({ dueFor: 4000 }), age: 9000, readAgo: 1 },     "leader Infinity"],
  ["the leader's time begins anew with a write",    { role: follower({ dueFor: 9000 }), age: 3999 },                 "leader Infinity"],
  ["settle adds to the leader's time",              { role: follower({ dueFor: 4000, settle: 1 }), age: 9000 },      "leader Infinity"],
  ["so does a job's grace",                         { role: follower({ dueFor: 4000, leaderGrace: 1 }), age: 9000 }, "leader Infinity"],
  ["the leader may see no reason to act",           { role: follower({ dueFor: undefined }), age: 9000 },            "leader Infinity"],
  ["a missing record may have had its claim",       { role: follower({ dueFor: 9000 }), age: 9000, record: undefined }, "leader Infinity"],
  ["so may a restored one",                         { role: follower({ dueFor: 9000 }), age: 9000, record: RESTORED }, "leader Infinity"],
  ["an election gets time",                         { role: follower({ vacantFor: 500 }) },                          "leader 1500"],
  ["a job's grace adds to that",                    { role: follower({ vacantFor: 2000, leaderGrace: 700 }) },       "leader 700"],
  ["then a member acts without the lead",           { role: LEADERLESS },                                            "now"],
  ["an unlisted member waits longer",               { role: UNLISTED },                                              "listed 3000"],
  ["but only after its other waits",                { role: { ...UNLISTED, vacantFor: 1900 } },                      "leader 100"],
  ["and not if it made the last run",               { role: UNLISTED, record: OWN },                                 "now"],
  ["the longest wait gives the reason",             { record: LEASED, age: 7900, role: follower({ vacantFor: 0 }) }, "leader 2000"],
];

Deno.test("a member's turn comes now, or after a wait with a reason", () => {
  assertEquals(
    TURNS.map(([name, row]) => `${name}: ${textOf(nextTurn(factsOf(row), {}))}`),
    TURNS.map(([name, , expected]) => `${name}: ${expected}`),
  );
});

/** Returns the turns of one member, each with some facts changed and the starts of the earlier waits. */
function turnsOf(first, ...changes) {
  let starts = {};
  return [{}, ...changes].map((change) => {
    const turn = nextTurn({ ...first, ...change }, starts);
    starts = turn.starts ?? starts;
    return textOf(turn);
  });
}

Deno.test("a store that keeps failing gives the runner time once for each version", () => {
  const facts = factsOf({ record: RUNNING, storeFailedAt: NOW });
  const after = (ms) => ({ now: NOW + ms, storeFailedAt: NOW + ms });
  assertEquals(
    turnsOf(facts, after(2000), after(5000), { ...after(6000), base: { ...facts.base } }),
    ["runner 5000", "runner 3000", "now", "runner 5000"],
  );
});

Deno.test("the runner's time begins when its lease has ended", () => {
  const facts = factsOf({ record: LEASED, age: 7000, storeFailedAt: NOW });
  assertEquals(turnsOf(facts, { now: NOW + 1000, age: 8000 }), ["lease 1000", "runner 5000"]);
});

Deno.test("the listed members get time once for each text", () => {
  const facts = factsOf({ role: UNLISTED });
  const after = (ms, text = facts.base.text) => ({ now: NOW + ms, base: { ...facts.base, text } });
  assertEquals(
    turnsOf(facts, after(1000), after(3000), after(4000, "another")),
    ["listed 3000", "listed 2000", "now", "listed 3000"],
  );
});
