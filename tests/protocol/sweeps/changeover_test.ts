/** A leader of many elections collects its votes again from a voter that has restarted with its saved state. */

import { assertEquals } from "@std/assert";
import { Crowd } from "../../core/crowd.ts";
import { INTERVAL, TIMEOUT } from "../../core/harness.ts";

/** Small datagrams make this many leads need as many batches as ten thousand do. */
const [LEADS, ROOM] = [1000, 100];

Deno.test("state: many leads survive a restart of their only other voter, with little of the lease left", () => {
  const crowd = new Crowd(LEADS, 3, 1, { rumorBytes: ROOM, quarantine: TIMEOUT, storage: { saved: undefined } });
  crowd.start(1, 0);
  crowd.runUntilLed(LEADS, 20 * TIMEOUT);
  // Crash just after a renewal, and restart just after that lease's second-to-last heartbeat.
  crowd.run(TIMEOUT - crowd.now % INTERVAL + 10);
  crowd.crash(1);
  crowd.run(TIMEOUT - 2 * INTERVAL);
  crowd.start(1, 0);
  crowd.run(2 * TIMEOUT);
  assertEquals([crowd.expired, crowd.led], [0, LEADS], "the leads that the first member has lost, and holds");
});

Deno.test("state: a leader claims from a restarted voter without waiting for a heartbeat", () => {
  const crowd = new Crowd(1, 3, 1, { quarantine: TIMEOUT, storage: { saved: undefined } });
  crowd.start(1, 0);
  crowd.run(3 * TIMEOUT + 10);
  crowd.sent.clear();
  crowd.start(1, 0);
  crowd.run(INTERVAL / 5);
  assertEquals(crowd.sent.get("votes"), 1, "the answers of the restarted voter to claims");
});
