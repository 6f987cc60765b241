import { assertEquals, assertRejects } from "@std/assert";
import { callStore } from "../../src/contracts/store_calls.ts";

const NEVER = new AbortController().signal;

/** A clock whose timers run only when the test calls them. */
function manualClock() {
  const timers = new Set();
  const after = (ms, run) => {
    const timer = { ms, run };
    timers.add(timer);
    return () => timers.delete(timer);
  };
  return { timers, after };
}

for (const [timeout, deadline] of [[1000, 10_000], [30_000, 30_000]]) {
  Deno.test(`with a timeout of ${timeout} ms, a store that ignores its signal is left after ${deadline} ms`, async () => {
    const [clock, signals] = [manualClock(), []];
    const store = { read: (_key, signal) => new Promise(() => signals.push(signal)) };
    const call = callStore(store, { clock, timeout, signal: NEVER }, (checked) => checked.read("a"));
    let ms = 0;
    for (const timer of clock.timers) {
      assertEquals(signals[0].aborted, false);
      ms += timer.ms;
      timer.run();
    }
    await assertRejects(() => call, Error, `no answer within ${deadline} ms`);
    assertEquals([ms, signals.map(({ reason }) => reason.name)], [deadline, ["AbortError"]]);
  });
}

Deno.test("null counts as a missing text, any other wrong reply is refused, and no timer stays", async () => {
  const clock = manualClock();
  const replying = (reply, call) =>
    callStore({ [call]: () => reply }, { clock, timeout: 1000, signal: NEVER }, (checked) => checked[call]("a"));
  assertEquals(await replying(null, "read"), undefined);
  await assertRejects(() => replying(5, "read"), TypeError, "must return a string or undefined, got 5");
  await assertRejects(() => replying(1, "swap"), TypeError, "must return true or false, got 1");
  assertEquals(clock.timers.size, 0);
});
