/** `runOnce` on a store that may drop any key, beside a member that runs the job all the same. */

import { assertEquals } from "@std/assert";
import { withTraits } from "../../src/contracts/store_traits.ts";
import { runOnce } from "../../src/jobs/mod.ts";
import { cluster, SECOND, through, watched } from "./scene.ts";

Deno.test("a call that waits for another member's run resolves with it, and is refused only if that run is lost", async () => {
  for (const [isLost, wait] of [[false, 0], [false, 300], [false, 600], [false, 900], [false, 1200], [true, 0]]) {
    await using scene = await cluster(3, { interval: 300 });
    const [runner, waiter] = scene.members();
    const end = Promise.withResolvers();
    let runs = 0;
    watched(runOnce(runner, "a", () => (runs++, end.promise)));
    await scene.until(() => runs === 1);
    // The waiter may win the job's election while its last answer still shows the run.
    const slow = (call, args) =>
      scene.jobs[call](...args).then((answer) => scene.network.sleep(400).then(() => answer));
    const store = withTraits(through(scene, slow), { evicts: () => Promise.resolve(true) });
    const call = watched(runOnce(waiter, "a", () => void runs++, { store }));
    await scene.run(3 * SECOND + wait);
    if (isLost) await scene.kill([runner]);
    end.resolve();
    await scene.until(() => call.state !== "pending");
    assertEquals([runs, call.state.name ?? call.state], [1, isLost ? "JobError" : "resolved"]);
  }
});
