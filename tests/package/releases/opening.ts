/**
 * Opens the records and the fence's rows of the releases with today's package.
 *
 * @module
 */

import { LAST_RELEASE, RELEASES } from "../../../scripts/release/releases.ts";
import { beside } from "./beside.ts";
import { openedIn, opensEnd } from "./coverage.ts";
import { fenceBreaks } from "./fence_rows.ts";
import { bundleRelease, FOR_MEMBERS, install } from "./projects.ts";
import { recordBreaks, scenesOf } from "./records.ts";
import { Stores, whyNo } from "./stores.ts";

/** Runs a step for each release and store that this run opens. */
export async function holdRecords(t: Deno.TestContext): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const [today, stores] = [stack.use(await install([FOR_MEMBERS])), stack.use(new Stores())];
  const steps = [];
  // The newest has the longest waits.
  for (const release of RELEASES.filter((each) => each.stores).reverse()) {
    const rollsBack = release === LAST_RELEASE;
    const visitors = { today, release: rollsBack ? stack.use(await bundleRelease(release.commit)) : undefined };
    const andBack = rollsBack ? ", and today's after a rollback" : "";
    for (const kind of openedIn(release, "fences")) {
      const name = `${release.commit}: its fence's rows in ${kind}${andBack}`;
      steps.push(beside(t, await whyNo(kind), name, () => fenceBreaks(release.commit, kind, stores, visitors)));
    }
    for (const kind of openedIn(release, "stores")) {
      steps.push(
        beside(
          t,
          await whyNo(kind),
          `${release.commit}: its records in ${kind}${andBack}`,
          async () => {
            const scenes = scenesOf(release).filter((scene) => scene.kind === kind && opensEnd(kind, scene.end));
            return (await Promise.all(scenes.map((scene) => recordBreaks(scene, stores, visitors)))).flat();
          },
        ),
      );
    }
  }
  await Promise.all(steps);
}
