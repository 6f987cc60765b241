/** Opens what each release stored with today's package. */

import { beside } from "./beside.ts";
import { skipIf } from "../../tools.ts";
import { fenceBreaks } from "./fence_rows.ts";
import { whyNoHistory } from "./history.ts";
import { bundleRelease, FOR_MEMBERS, install } from "./projects.ts";
import { recordBreaks, scenesOf } from "./records.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";
import { leaseBreaks, stateBreaks } from "./stored.ts";
import { Stores, whyNo } from "./stores.ts";

/** This one test starts over 200 processes in turn, beside other files. The runner ends a slow file after 30 minutes. */
const TIME_LIMIT = 28 * 60_000;

Deno.test({ ...skipIf(await whyNoHistory(), "what a release stored opens whole"), timeout: TIME_LIMIT }, async (t) => {
  await using stack = new AsyncDisposableStack();
  const [today, stores] = [stack.use(await install([FOR_MEMBERS])), stack.use(new Stores())];
  const steps = [];
  // The newest has the longest waits.
  for (const release of RELEASES.filter((each) => each.stores).reverse()) {
    const visitors = { today, release: stack.use(await bundleRelease(release.commit)) };
    for (const kind of release.fences ?? []) {
      const name = `${release.commit}: its fence's rows in ${kind}, and today's after a rollback`;
      steps.push(beside(t, await whyNo(kind), name, () => fenceBreaks(release.commit, kind, stores, visitors)));
    }
    for (const kind of release.stores!) {
      steps.push(
        beside(
          t,
          await whyNo(kind),
          `${release.commit}: its records in ${kind}, and today's after a rollback`,
          async () => {
            const scenes = scenesOf(release).filter((scene) => scene.kind === kind);
            return (await Promise.all(scenes.map((scene) => recordBreaks(scene, stores, visitors)))).flat();
          },
        ),
      );
    }
  }
  // The state files name one port, so they take turns.
  for (const { commit } of RELEASES) {
    const find = async () => [...await leaseBreaks(commit, today), ...await stateBreaks(commit, today)];
    await beside(t, undefined, `${commit}: its Leases and its state file`, find);
  }
  await Promise.all(steps);
});
