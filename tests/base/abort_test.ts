import { assertEquals } from "@std/assert";
import { LinkedController, onAbort } from "../../src/base/abort.ts";
import { Democracy } from "../../mod.ts";
import { quiet } from "../../support/harness/members.ts";

/** A signal that counts its listeners. */
function counted(): {
  readonly controller: AbortController;
  readonly count: () => number;
  readonly most: () => number;
} {
  const controller = new AbortController();
  const { signal } = controller;
  let count = 0;
  let most = 0;
  const { addEventListener, removeEventListener } = signal;
  Object.assign(signal, {
    addEventListener(...args: Parameters<typeof addEventListener>): void {
      most = Math.max(most, ++count);
      Reflect.apply(addEventListener, signal, args);
    },
    removeEventListener(...args: Parameters<typeof removeEventListener>): void {
      count--;
      Reflect.apply(removeEventListener, signal, args);
    },
  });
  return { controller, count: () => count, most: () => most };
}

Deno.test("waiters share one listener per signal, which is removed when all have cancelled", () => {
  const { controller, count, most } = counted();
  const acted: number[] = [];
  const cleanups = Array.from({ length: 20 }, (_, index) => onAbort(controller.signal, () => acted.push(index)));
  assertEquals([count(), most()], [1, 1]);
  for (const cleanup of [...cleanups, ...cleanups]) cleanup();
  assertEquals(count(), 0);
  onAbort(controller.signal, () => acted.push(100));
  const stopListening = onAbort(controller.signal, () => acted.push(101));
  onAbort(controller.signal, () => acted.push(102));
  stopListening();
  controller.abort();
  controller.abort();
  assertEquals(acted, [100, 102]);
  onAbort(controller.signal, () => acted.push(103))();
  assertEquals(acted, [100, 102, 103]);
});

Deno.test("twenty waiters for the lead share one listener on the signal and one on the member", async () => {
  const { controller, count, most } = counted();
  await using democracy = new Democracy({
    source: "127.0.0.1:0",
    peers: [],
    eligible: false,
    broadcast: false,
    logger: quiet,
  });
  let listeners = 0;
  const { addEventListener } = democracy;
  democracy.addEventListener = (...args: Parameters<typeof addEventListener>): void => {
    listeners++;
    Reflect.apply(addEventListener, democracy, args);
  };
  const reasons = Array.from(
    { length: 20 },
    () => democracy.lead(() => {}, { signal: controller.signal }).catch((reason: unknown) => reason),
  );
  await democracy.ready;
  assertEquals([count(), most(), listeners], [1, 1, 0]);
  controller.abort("enough");
  assertEquals(new Set(await Promise.all(reasons)), new Set(["enough"]));
});

Deno.test("a linked controller aborts with the reason of its first source to abort, until it is released", () => {
  const [one, other] = [counted(), counted()];
  const link = () => new LinkedController(one.controller.signal, other.controller.signal);
  const [released, linked] = [link(), link()];
  released[Symbol.dispose]();
  other.controller.abort("enough");
  assertEquals([released.signal.aborted, linked.signal.reason, one.count()], [false, "enough", 1]);
  linked[Symbol.dispose]();
  assertEquals(one.count(), 0);
  assertEquals(link().signal.reason, "enough");
});

Deno.test("a linked controller has one time limit at most, and none once it is released or aborted", () => {
  const timers = new Map();
  const clock = { after: (ms, run) => (timers.set(ms, run), () => timers.delete(ms)) };
  const linked = new LinkedController();
  linked.abortAfter(1, "first", clock);
  linked.abortAfter(2, "second", clock);
  assertEquals([...timers.keys()], [2]);
  timers.get(2)();
  assertEquals(linked.signal.reason.message, "second");
  linked[Symbol.dispose]();
  assertEquals(timers.size, 0);
  linked.abortAfter(3, "third", clock);
  assertEquals(timers.size, 0);
});
