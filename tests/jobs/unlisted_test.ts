/** Jobs on a member that the platform has never listed. */

import { assert, assertEquals } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { cluster, logged, SECOND, watched } from "./scene.ts";

/** Starts a member that the fleet's discovery does not list. Without a secret, it gets no votes. */
async function besideListed(scene) {
  const peers = {
    async *watch() {
      yield { peers: listed, unlisted: true };
    },
  };
  const listed = scene.members().map(({ source }) => source);
  const copy = scene.start({ peers });
  scene.registry.set("10.0.0.3:7000", false);
  await scene.run(3 * SECOND);
  return copy;
}

Deno.test("an unlisted member runs a job that no listed member has", async () => {
  await using scene = await cluster(2, { discovery: true });
  const [copy, runs] = [await besideListed(scene), []];
  const call = watched(runOnce(copy, "migration", logged(scene, runs, copy)));
  await scene.until(() => call.state === "resolved", 10 * SECOND);
});

Deno.test("an unlisted member leaves the firings to the listed ones while nobody can be elected", async () => {
  await using scene = await cluster(2, { discovery: true });
  const [copy, runs] = [await besideListed(scene), []];
  scene.witness.set({ away: true });
  await scene.until(() => scene.leader() === undefined);
  // The listed members are slower, so they would lose a race.
  const late = (call) => (...args) => scene.network.sleep(100).then(() => scene.jobs[call](...args));
  for (const member of scene.members()) {
    const store = member === copy ? scene.jobs : { read: late("read"), swap: late("swap") };
    schedule(member, "report", "*/5 * * * * *", logged(scene, runs, member), { store });
  }
  await scene.run(25 * SECOND);
  assert(runs.length >= 3, `${runs.length} runs`);
  assertEquals(runs.filter(({ member }) => member === copy).length, 0);
});
