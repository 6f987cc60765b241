/** Named elections on a slow network, and on machines that can hardly keep up. */

import { assertEquals } from "@std/assert";
import { Crowd } from "./crowd.ts";
import { INTERVAL, TIMEOUT } from "./harness.ts";

Deno.test("elections get leaders at the first try though a round trip takes six intervals", () => {
  const crowd = new Crowd(10, 3, 3, { timeout: 3 * TIMEOUT, quarantine: 4 * TIMEOUT });
  crowd.delay = 3 * INTERVAL;
  crowd.runUntilLed(10, 10 * TIMEOUT);
  assertEquals(crowd.sent.get("release"), undefined, "no member should abandon a candidacy");
});

Deno.test("machines that need longer than a lease for a burst of claims elect all leaders, and keep them", () => {
  const crowd = new Crowd(600);
  crowd.cost = 0.5;
  crowd.runUntilLed(600, 30 * TIMEOUT);
  crowd.run(20 * TIMEOUT);
  assertEquals(crowd.led, 600);
});
