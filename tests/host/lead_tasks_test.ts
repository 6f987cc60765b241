import { assertEquals, assertInstanceOf, assertStrictEquals } from "@std/assert";
import { getEventListeners } from "node:events";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { LeadTasks } from "../../src/host/work/lead_tasks.ts";

function leading() {
  const timers = new Set();
  const lease = { token: () => 7, remaining: () => 0 };
  const clock = { after: (_, run) => (timers.add(run), () => timers.delete(run)) };
  const poll = () => [...timers].forEach((run) => (timers.delete(run), run()));
  return { tasks: new LeadTasks(lease, { clock, period: 10 }), lease, timers, poll };
}

Deno.test("losing the lead aborts all tasks, with the reason", () => {
  const { tasks } = leading();
  const leads = [tasks.begin(7), tasks.begin(7)];
  tasks.end("stalled");
  for (const { signal: { reason } } of leads) {
    assertInstanceOf(reason, Error);
    assertEquals([reason.name, reason.message], ["AbortError", "Lost the lead (token 7): stalled"]);
  }
});

Deno.test("an unreported lease expiry aborts a task too, even if its work has returned", () => {
  const { tasks, lease, poll } = leading();
  const lead = tasks.begin(7);
  tasks.detach(lead);
  poll();
  assertEquals([lead.token, lead.signal.aborted], [7, false]);
  lease.token = () => null;
  poll();
  assertEquals(lead.signal.reason.message, "Lost the lead (token 7): lease-expired");
});

Deno.test("the caller's signal aborts with its own reason", () => {
  const { tasks } = leading();
  const [caller, reason] = [new AbortController(), new Error("enough")];
  const { signal } = tasks.begin(7, caller.signal);
  caller.abort(reason);
  assertStrictEquals(signal.reason, reason);
  assertStrictEquals(tasks.begin(7, caller.signal).signal.reason, reason);
});

Deno.test("all tasks share one timer, and leave no timer or listener behind", () => {
  const { tasks, timers } = leading();
  const { signal } = new AbortController();
  for (let task = 0; task < 3; task++) tasks.begin(7, signal);
  assertEquals(timers.size, 1);
  tasks.end("closed");
  assertEquals([tasks.size, timers.size, getEventListeners(signal, "abort")], [0, 0, []]);
});

Deno.test("the poll of a real lease stays off an application's fake timers", () => {
  const tasks = new LeadTasks({ token: () => 7, remaining: () => 1000 }, { clock: SYSTEM_CLOCK, period: 10 });
  const [real, faked] = [setTimeout, []];
  globalThis.setTimeout = (_, ms) => faked.push(ms);
  tasks.begin(7);
  globalThis.setTimeout = real;
  tasks.end("closed");
  assertEquals(faked, []);
});
