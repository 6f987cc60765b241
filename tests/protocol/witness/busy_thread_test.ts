/** The deadlines of logins and calls on a thread that works in chunks, in virtual time. */

import { assertEquals, assertGreater } from "@std/assert";
import { sleep } from "../../../src/base/waits.ts";
import { WitnessRelay } from "../../../src/relay/relay.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import { StoreConnection } from "../../../src/witness/connection/store_connection.ts";

/** Its timers fire only between two chunks. */
class BusyClock extends VirtualClock {
  chunk = 2000;
  override after(ms, run) {
    return super.after(Math.ceil(ms / this.chunk) * this.chunk, run);
  }
}

Deno.test("one call at a time outlasts its deadline by the blocks, and a silent store still ends it", async () => {
  const [clock, answers] = [new BusyClock(1), []];
  const witness = { read: () => sleep(20 * clock.chunk, [], clock).then(() => "text") };
  const relay = new WitnessRelay(witness, { cluster: "a", timeout: 1000 }, clock);
  const read = () =>
    relay.serve(
      { type: "witness" },
      ({ text, errorKind }) => answers.push(text ?? (errorKind === "overdue" ? "late" : "silent")),
    );
  for (const expected of [["late", "text"], ["text"]]) {
    expected.forEach(read);
    await clock.run(60_000, () => {});
    assertEquals(answers.splice(0), expected);
  }
  witness.read = () => new Promise(() => {});
  read();
  await clock.run(100 * clock.chunk, () => {});
  assertEquals(answers, ["silent"]);
});

Deno.test("a driver's own limit leaves a login twenty turns, and the other thread learns of each connection", async () => {
  const [clock, limits, counts] = [new BusyClock(1), [], []];
  const open = async ({ connectingTime }) => {
    limits.push(connectingTime);
    await sleep(4000, [], clock);
    throw new Error("refused");
  };
  const options = { clock, onConnections: (count) => counts.push(count) };
  const store = new StoreConnection({ kind: "redis" }, () => ({ open }), options);
  for (clock.chunk of [2000, 1, 1]) {
    store.read("a", new AbortController().signal).catch(() => {});
    await clock.run(20_000, () => {});
  }
  assertGreater(limits[1], 20 * 2000);
  assertEquals([limits[2], counts], [5000, [1, 0, 1, 0, 1, 0]]);
});
