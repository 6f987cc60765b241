/**
 * `play.ts PROGRAMS FILE`: plays all scenes at once in a sandbox, and writes their outcomes to the file.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { Fleet } from "../../../support/kubernetes/pods/fleet.ts";
import { overlaps } from "../../../support/kubernetes/pods/pod.ts";
import type { Programs } from "../../../support/kubernetes/pods/programs.ts";
import { clientGoPods, democracyPods, LOCK } from "../../../support/kubernetes/pods/templates.ts";
import { type Scene, SCENES } from "./scenes.ts";

/** What a scene has shown. */
export interface Outcome {
  /** Our leads, shards and runs during an old pod's lead. */
  readonly overlaps: readonly string[];
  /** Why the scene did not reach its end. */
  readonly failure: string | undefined;
  readonly log: string;
}

/** The time between the scenes' starts, in ms. */
const STAGGER = 2000;

const programs: Programs = JSON.parse(Deno.args[0]!);
const plane = await ControlPlane.start(programs);

async function outcomeOf(scene: Scene, index: number): Promise<Outcome> {
  const { resource, planted = "", settings, play } = scene;
  await sleep(index * STAGGER);
  await using fleet = await Fleet.create(plane);
  const old = await clientGoPods(fleet, resource, scene);
  const ours = await democracyPods(fleet, programs, { ...settings, formerLock: `${resource}/${LOCK}` }, {
    APPLICATION: import.meta.resolve("./application.mjs"),
    PLANTED: planted,
  });
  const failure = await play({ fleet, old, ours }).then(() => undefined, String);
  const work = fleet.spansOf(ours).filter(({ what }) => what !== "process" && what !== "ready");
  const oldLeads = fleet.spansOf(old).filter(({ what }) => what === "lead");
  return { overlaps: overlaps(work, oldLeads), failure, log: fleet.log.join("\n") };
}

await Deno.writeTextFile(Deno.args[1]!, JSON.stringify(await Promise.all(SCENES.map(outcomeOf))));
Deno.exit(0);
