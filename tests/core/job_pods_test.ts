/** Tests the founding of a cluster beside listed pods that seem to run no member. */

import { assert, assertEquals } from "@std/assert";
import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import { OUTAGE, Pods, TIMEOUT } from "./pods.ts";

Deno.test("a first install stops waiting for a silent pod once discovery takes it for a Job's", () => {
  const pods = new Pods({ sealed: false });
  const [member, job] = pods.all;
  pods.list([job]);
  pods.start(member);
  pods.run(3 * TIMEOUT);
  assertEquals(pods.leaderOf(DEFAULT_ELECTION), undefined);
  pods.jobPods = [job];
  pods.list([job, member]);
  pods.run(TIMEOUT);
  assert(member.believes(pods.world.now));
});

Deno.test("a newcomer that has heard a member in a Job's pod founds no second cluster beside it", () => {
  const pods = new Pods({ sealed: false });
  const { world, all: [member, job] } = pods;
  pods.list([job]);
  pods.start(job);
  pods.run(3 * TIMEOUT);
  world.register.offline.add(job.index);
  world.register.erase();
  pods.jobPods = [job];
  pods.list([job, member]);
  pods.start(member);
  pods.run(TIMEOUT / 2);
  world.separate([job]);
  pods.run(OUTAGE / 2);
  assertEquals([job, member].map((pod) => pod.believes(world.now)), [true, false]);
});
