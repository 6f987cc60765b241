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

Deno.test("a burst's share of the time grows from half, falls while an answer is overdue, and returns slowly", async () => {
  const { clock, link, sent, add } = bench();
  add(5000);
  assert(sent.length < 50, `${sent.length} ms passed before the first pause`);
  const expectShare = async (ms: number, least: number, most: number): Promise<void> => {
    const before = sent.length;
    await clock.pass(ms);
    const share = (sent.length - before) / ms;
    assert(share >= least && share <= most, `${share} of ${ms} ms went to sending`);
  };
  await expectShare(100, 0.4, 0.6);
  await expectShare(500, 0.6, 0.9);
  await expectShare(1000, 0.8, 0.9);
  link.isCongested = true;
  await clock.pass(50);
  await expectShare(800, 0.05, 0.08);
  link.isCongested = false;
  await expectShare(600, 0.06, 0.125);
  await clock.pass(2000);
  await expectShare(500, 0.8, 0.9);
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
