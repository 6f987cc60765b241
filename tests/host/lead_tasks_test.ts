import { assert, assertEquals, assertInstanceOf, assertRejects, assertStrictEquals } from "@std/assert";
import { type LeadContext, LeadTasks } from "../../src/host/work/lead_tasks.ts";

const HOLDS = { signal: undefined, holds: () => true, wait: () => 10 };

function untilAborted({ signal }: LeadContext): Promise<unknown> {
  return new Promise((resolve) => signal.addEventListener("abort", () => resolve(signal.reason)));
}

Deno.test("work gets the token, and its result comes back", async () => {
  assertEquals(await new LeadTasks().run(({ token, signal }) => [token, signal.aborted], 7, HOLDS), [7, false]);
});

Deno.test("an error thrown by work propagates", async () => {
  await assertRejects(
    () => new LeadTasks().run(() => Promise.reject(new RangeError("no")), 7, HOLDS),
    RangeError,
    "no",
  );
});

Deno.test("losing the lead aborts all running work, with the reason", async () => {
  const leadTasks = new LeadTasks();
  const works = [leadTasks.run(untilAborted, 7, HOLDS), leadTasks.run(untilAborted, 7, HOLDS)];
  leadTasks.end("stalled");
  for (const reason of await Promise.all(works)) {
    assertInstanceOf(reason, Error);
    assertEquals(reason.message, "Lost the lead (token 7): stalled");
  }
});

Deno.test("an unreported lease expiry aborts work too", async () => {
  let holds = true;
  const work = new LeadTasks().run(untilAborted, 7, { ...HOLDS, holds: () => holds });
  holds = false;
  const reason = await work;
  assert(reason instanceof Error && reason.message.includes("lease-expired"));
});

Deno.test("the caller's signal aborts with its own reason", async () => {
  const controller = new AbortController();
  const work = new LeadTasks().run(untilAborted, 7, { ...HOLDS, signal: controller.signal });
  const reason = new Error("enough");
  controller.abort(reason);
  assertStrictEquals(await work, reason);
});
