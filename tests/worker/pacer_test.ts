import { assert, assertEquals } from "@std/assert";
import { Pacer, type Sending } from "../../src/worker/messaging/pacer.ts";
import { BusyClock } from "./busy_clock.ts";

function bench() {
  const clock = new BusyClock();
  const link = { isOpen: true, queued: 0, isCongested: false };
  const sent: unknown[] = [];
  const pacer = new Pacer(clock, 200, {
    maySend: () => link.isOpen,
    queued: () => link.queued,
    isCongested: () => link.isCongested,
    onEmpty: () => {},
  });
  function* sending(label: unknown): Sending {
    yield;
    clock.spend(1);
    sent.push(label);
  }
  /** Adds sendings that take 1 ms each. */
  const add = (count: number): void => {
    for (let index = 0; index < count; index++) pacer.add(sending(index), false);
  };
  return { clock, link, sent, pacer, sending, add };
}

Deno.test("a few messages are sent at once, and leave no timer", () => {
  const { clock, sent, add } = bench();
  add(15);
  assertEquals([sent.length, clock.timers], [15, 0]);
});

Deno.test("a burst gets half of the time, and a sixteenth while an answer is overdue", async () => {
  for (const [isCongested, share] of [[false, 1 / 2], [true, 1 / 16]] as const) {
    const { clock, link, sent, add } = bench();
    link.isCongested = isCongested;
    add(1000);
    const before = sent.length;
    assert(before < 50, `${before} ms passed before the first pause`);
    await clock.pass(800);
    assert(Math.abs(sent.length - before - 800 * share) < 5, `${sent.length - before} of 800 ms went to sending`);
  }
});

Deno.test("urgent sendings overtake a burst, which keeps its order and leaves no timer", async () => {
  const { clock, sent, pacer, sending, add } = bench();
  add(100);
  const before = sent.length;
  pacer.add(sending("urgent"), true);
  await clock.pass(300);
  assertEquals(sent.splice(before, 1), ["urgent"]);
  assertEquals([sent, clock.timers], [[...Array(100).keys()], 0]);
});

Deno.test("nothing is added to a socket that lags", async () => {
  const { clock, link, sent, add } = bench();
  link.queued = 1000;
  add(1);
  link.queued = 100;
  await clock.pass(50);
  assertEquals(sent, []);
  link.queued = 0;
  await clock.pass(5);
  assertEquals(sent, [0]);
});

Deno.test("the loop is asked again after each pause", async () => {
  const { clock, link, sent, add } = bench();
  add(100);
  const before = sent.length;
  link.isOpen = false;
  await clock.pass(300);
  assertEquals([sent.length, clock.timers], [before, 0]);
});
