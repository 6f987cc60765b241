/** When a pod behind the leader's Service leaves the lead to others. */

import { assertEquals } from "@std/assert";
import { podLeaderService } from "../../src/kubernetes/leader_service/choice.ts";
import { OwnReadiness } from "../../src/kubernetes/leader_service/readiness.ts";
import { hiddenOptionsOf } from "../../src/options/hidden_options.ts";

const listOf = (serving, ...terminating) => ({
  serving: new Map(Object.entries(serving)),
  terminating: new Set(terminating),
});

/** Whether the pod "own" is a last resort after each of these lists. */
function verdicts(...lists) {
  const readiness = new OwnReadiness();
  return lists.map((list) => readiness.isLastResortIn(list, "own"));
}

const STARTING = listOf({ own: false, other: true });

Deno.test("a pod gives way until it has been ready once, and again when it terminates", () => {
  const both = { own: true, other: true };
  assertEquals(verdicts(STARTING, listOf(both), STARTING, listOf(both, "own")), [true, false, false, true]);
});

Deno.test("a pod gives way only to one that is ready and stays, and not if the list lacks it", () => {
  const lists = [
    listOf({ own: false, other: false }),
    listOf({ own: false, other: true }, "other"),
    listOf({ own: true }, "own"),
    listOf({ other: true }),
  ];
  assertEquals(lists.flatMap((list) => verdicts(list)), [false, false, false, false]);
});

Deno.test("a pod keeps giving way to one that fails a probe, until that one terminates or is gone", () => {
  const neither = { own: false, other: false };
  assertEquals(verdicts(STARTING, listOf(neither), listOf(neither, "other")), [true, true, false]);
  assertEquals(verdicts(STARTING, listOf({ own: false }), listOf(neither)), [true, false, false]);
});

Deno.test("a member hears the lists of its Service until it stops, and is not reviewed after that", () => {
  const [listeners, seen] = [new Set(), []];
  const given = { leaderService: "leader", server: "https://127.0.0.1:1", serviceAccount: "none", environment: {} };
  const options = podLeaderService(given, {}, { pod: { name: "app-0", namespace: "shop" }, service: "app", listeners });
  const token = () => (seen.push("reviewed"), null);
  const observer = hiddenOptionsOf(options).observeLead({
    timeout: 1000,
    log() {},
    token,
    setObstacle: (has) => seen.push(has),
  });
  const tell = (list) => {
    for (const listener of listeners) listener(list, "own");
    observer.review();
    return seen.splice(0);
  };
  assertEquals([tell(STARTING), tell(listOf({ own: true }))], [[true, "reviewed"], [false, "reviewed"]]);
  observer.stop();
  assertEquals(tell(STARTING), []);
});
