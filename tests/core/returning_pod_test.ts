/** Pods whose discovery is out of date, as after a cut that heals for the peers before it does for the API server. */

import { assertEquals } from "@std/assert";
import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import { currentOf } from "../../src/core/message/record.ts";
import { OUTAGE, Pods, TIMEOUT } from "./pods.ts";

for (const sealed of [false, true]) {
  Deno.test(`${sealed ? "with" : "without"} a secret, a returning pod costs no lease, and votes in the end`, () => {
    const pods = new Pods({ sealed });
    const { world, all: [returning, successor] } = pods;
    pods.list([returning]);
    pods.start(returning);
    pods.run(3 * TIMEOUT);
    world.separate([returning]);
    world.register.offline.add(returning.index);
    pods.list([returning, successor], [successor]);
    pods.start(successor);
    pods.run(3 * OUTAGE);
    assertEquals(pods.leadsOf(successor, [DEFAULT_ELECTION]), [DEFAULT_ELECTION]);

    world.network.heal();
    assertEquals(pods.run(OUTAGE, [DEFAULT_ELECTION]), 0);
    world.register.offline.clear();
    pods.list([returning, successor]);
    assertEquals(pods.run(OUTAGE, [DEFAULT_ELECTION]), 0);
    assertEquals(currentOf(pods.states.get(successor).witness.recorded.record).voters.length, 2);
  });
}

Deno.test("a pod whose list only lags becomes a voter as soon as it is needed", () => {
  const pods = new Pods({ sealed: false });
  const [successor, lagging, first] = pods.all;
  pods.list([first]);
  pods.start(first);
  pods.run(3 * TIMEOUT);
  pods.list([first, successor], [first]);
  pods.list([first, lagging], [lagging]);
  pods.list([first, lagging, successor], [successor]);
  for (const pod of [lagging, successor]) pods.start(pod);
  pods.run(3 * TIMEOUT);
  pods.close(first);
  pods.run(TIMEOUT / 5);
  assertEquals(currentOf(pods.world.register.record).voters.length, 2);
});
