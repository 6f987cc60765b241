import { assertEquals } from "@std/assert";
import { judge, safetyProblems } from "./judge.ts";
import type { PodEvent } from "./pod_logs.ts";

/** Returns samples of a leading pod, 20 ms apart. */
function leads(pod: string, token: number, from: number, to: number): PodEvent[] {
  const events: PodEvent[] = [];
  for (let at = from; at <= to; at += 20) events.push({ pod, at, since: at, event: "leads", token });
  return events;
}

function event(pod: string, event: PodEvent["event"], at: number, since?: number): PodEvent {
  return { pod, event, at, since };
}

function verdictOf(...parts: readonly (PodEvent | PodEvent[])[]) {
  const events = parts.flat().sort((one, other) => one.at - other.at);
  const verdict = judge(events, { from: 1000, to: 9000 }, { timeout: 1000, longest: 500, moves: 1 });
  return { ...verdict, unsafe: safetyProblems(events) };
}

const CALM = leads("a", 1, 0, 4000);
const ENDS = [...CALM, event("a", "SIGTERM", 4001)];
const EXPIRES = { ...event("a", "resigned", 4001), text: "lease-expired" };

Deno.test("judge: a hand-over within bounds passes, and its gap is reported", () => {
  assertEquals(verdictOf(ENDS, leads("b", 2, 4300, 9000)), {
    gaps: [{ ms: 300, lost: 0 }],
    moves: 1,
    problems: [],
    excused: [],
    unsafe: [],
  });
});

Deno.test("judge: no stall excuses two leaders or a token that does not grow", () => {
  const unsafe = (other: PodEvent[]) => verdictOf(CALM, other, event("a", "stall", 9000, 0)).unsafe;
  assertEquals(unsafe(leads("b", 2, 3500, 9000)), ["a and b both led at 3500"]);
  assertEquals(unsafe(leads("b", 2, 3510, 3510)), ["a and b both led at 3510"]);
  assertEquals(unsafe(leads("b", 1, 4100, 9000)), ["a and b both had token 1"]);
  assertEquals(unsafe(leads("b", 0, 4100, 9000)), ["b had token 0 after a had 1"]);
});

Deno.test("judge: interrupted sampling is not mistaken for two leaders", () => {
  const late = { ...event("a", "leads", 6000, 4020), token: 1 };
  const next = leads("b", 2, 5000, 7000);
  assertEquals(verdictOf(CALM, late, next).unsafe, [], "the last sample was interrupted");
  assertEquals(verdictOf(late, next).unsafe, [], "the only sample was interrupted");
  assertEquals(verdictOf(CALM, next, leads("a", 3, 8000, 9000)).unsafe, [], "a took no sample while b led");
});

Deno.test("judge: long gaps, needless moves and expired leases are reported", () => {
  const breaches = {
    "nobody led for 800 ms, and the limit is 500 plus 0 lost": [ENDS, leads("b", 2, 4800, 9000)],
    "the lead left a, which had not ended": [CALM, event("c", "SIGTERM", 4000), leads("b", 2, 4100, 9000)],
    "the lead moved 2 times, and the limit is 1": [
      ENDS,
      leads("b", 2, 4100, 5000),
      event("b", "fault", 5000),
      leads("c", 3, 5100, 9000),
    ],
    "nobody led": [leads("a", 1, 0, 500)],
    "the lease of a expired, though nothing was broken": [ENDS, EXPIRES],
  };
  for (const [problem, events] of Object.entries(breaches)) assertEquals(verdictOf(...events).problems, [problem]);
});

Deno.test("judge: stalls and Lease writes extend a gap's limit by the time that they cover", () => {
  const lost = [event("b", "stall", 4100, 3900), event("b", "mint", 4800, 4600), event("c", "stall", 4700, 4600)];
  assertEquals(verdictOf(ENDS, lost, leads("b", 2, 4800, 9000)).problems, []);
  assertEquals(verdictOf(ENDS, lost, leads("b", 2, 4801, 9000)).problems, [
    "nobody led for 801 ms, and the limit is 500 plus 300 lost",
  ]);
});

Deno.test("judge: a move during a stall does not count towards the limit", () => {
  const second = [...leads("b", 2, 4200, 5000), event("b", "SIGTERM", 5000)];
  assertEquals(verdictOf(ENDS, event("c", "stall", 4200, 4000), second, leads("c", 3, 5100, 9000)).problems, []);
});

Deno.test("judge: only a long and recent stall excuses a lost lease", () => {
  const counts = (from: number, to: number): number[] => {
    const { problems, excused } = verdictOf(CALM, EXPIRES, event("a", "stall", to, from), leads("b", 2, 4100, 9000));
    return [problems.length, excused.length];
  };
  assertEquals([counts(3400, 4000), counts(3700, 4000), counts(500, 1500)], [[0, 2], [2, 0], [2, 0]]);
});

Deno.test("judge: a gap can count from the first or the last start in it", () => {
  const starts = [event("b", "start", 5000), event("c", "start", 5600), event("d", "start", 7000)];
  const events = [event("a", "start", 0), ...ENDS, ...starts, ...leads("b", 2, 6000, 9000)];
  const gaps = [undefined, "first start", "last start"].map((since) =>
    judge(events, { from: 1000, to: 9000 }, { timeout: 1000, longest: 500, moves: 1, since }).gaps[0].ms
  );
  assertEquals(gaps, [2000, 1000, 400]);
});
