import { assert, assertEquals, assertLessOrEqual } from "@std/assert";
import { wakeAt } from "../../src/core/step.ts";
import { INTERVAL, messages, puppetOf, Solo, TIMEOUT } from "./harness.ts";

/** Returns a leader without peers, just after a heartbeat. */
function resting(): Solo {
  const solo = new Solo([], { mayRest: true });
  solo.advance(3 * TIMEOUT);
  solo.advance(wakeAt(solo.state) - solo.now);
  assert(solo.leads);
  assertEquals(wakeAt(solo.state) - solo.now, 2 * INTERVAL);
  return solo;
}

Deno.test("a resting leader pings a newly listed peer at once", () => {
  const [solo, { address }] = [resting(), puppetOf(2)];
  solo.input({ kind: "peers", addresses: [address], voters: [solo.config.address], clusterSize: 1 });
  assertEquals(messages(solo.advance(0), "ping").map((ping) => ping.address), [address]);
  assertLessOrEqual(wakeAt(solo.state) - solo.now, 1.5 * INTERVAL);
});

Deno.test("a resting leader resumes its heartbeats as soon as a stranger has joined", () => {
  const solo = resting();
  solo.introduce(puppetOf(2));
  assertEquals(wakeAt(solo.state), solo.now);
  solo.advance(0);
  assertLessOrEqual(wakeAt(solo.state) - solo.now, 1.5 * INTERVAL);
});
