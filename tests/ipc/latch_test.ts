import { assert, assertEquals } from "@std/assert";
import { Latch } from "../../src/ipc/latch.ts";

Deno.test("an open latch passes at once, and a closed one does not", () => {
  const near = new Latch();
  const far = new Latch(near.buffer);
  assertEquals(near.wait(1), false);
  far.open();
  assertEquals([near.wait(60_000), near.wait(0)], [true, true]);
  near.shut();
  assertEquals([near.wait(1), near.wait(0), near.wait(-5)], [false, false, false]);
});

Deno.test("a waiter continues when another thread opens the latch", async () => {
  const latch = new Latch();
  const text = `onmessage = ({ data }) => {
    Atomics.store(new Int32Array(data), 0, 1);
    Atomics.notify(new Int32Array(data), 0);
  };`;
  const worker = new Worker(`data:text/javascript,${encodeURIComponent(text)}`, { type: "module" });
  worker.postMessage(latch.buffer);
  assert(latch.wait(30_000), "the other thread should open the latch");
  await Promise.resolve(worker.terminate());
});

Deno.test("every request needs its own acknowledgement, even if the latch is open", () => {
  const near = new Latch();
  const far = new Latch(near.buffer);
  near.shut();
  near.shut();
  far.open();
  far.acknowledge();
  assertEquals([near.waitForAcknowledgements(1), near.waitForAcknowledgements(-5)], [false, false]);
  far.acknowledge();
  assertEquals([near.waitForAcknowledgements(60_000), near.waitForAcknowledgements(0)], [true, true]);
});
