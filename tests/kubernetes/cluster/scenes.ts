/**
 * Scenarios for an application in a cluster, with their expected outcomes.
 *
 * @module
 */

import {
  applyUnderQuota,
  cutOffLeader,
  cutOffMajority,
  deleteLeader,
  evictLeader,
  killLeader,
  loseNode,
  resize,
  restart,
  scale,
  stopApiServer,
} from "./disruptions.ts";
import { EXISTING_SCENES } from "./existing_scenes.ts";
import { HTTP_EXAMPLE_SCENE } from "./http_example_scene.ts";
import { IMAGES } from "./images.ts";
import type { Expectation } from "./judge.ts";
import { LEADER_SERVICE_ROLLOUT_SCENE, LEADER_SERVICE_SCENE } from "./leader_service_scene.ts";
import { PAUSE } from "./node.ts";
import {
  applyWithPrefix,
  applyWithSecret,
  changeSecret,
  forwardToPage,
  replaceElector,
  rollOutByEviction,
  rotateSecret,
} from "./recipes.ts";
import { REQUEST_SCENES } from "./request_scenes.ts";
import { CRASH, GRACEFUL, type Scene, UNTOUCHED } from "./scene.ts";
import { WITNESS_SCENES } from "./witness_scenes.ts";

/** A StatefulSet restarts its heaviest pod last. */
const RESTART: Expectation = { ...GRACEFUL, moves: 2 };

const DNS = { discovery: "dns", lease: false };
const DENO = { image: IMAGES.deno };
const DEPLOYMENT = { workload: "deployment" };
const SIDECAR = { name: "orders", image: PAUSE, sidecar: IMAGES.sidecar };

/** All scenes. The longest start first. */
export const SCENES: readonly Scene[] = [
  { name: "rollout restart, by DNS", values: DNS, play: restart, expected: RESTART },
  { name: "Secret added, rotated, removed", play: changeSecret, expected: { ...GRACEFUL, moves: 4 } },
  { name: "scale 3 to 5 to 3, by DNS", values: DNS, play: scale, expected: UNTOUCHED },
  { name: "rollout restart", short: true, play: restart, expected: RESTART },
  { name: "rollout by eviction, with a pod down", play: rollOutByEviction, expected: RESTART },
  { name: "rollout restart, in Deno", values: DENO, play: restart, expected: RESTART },
  { name: "Deployment with surge", values: DEPLOYMENT, play: restart, expected: { ...GRACEFUL, moves: 3 } },
  ...EXISTING_SCENES,
  { name: "Secret rotated", start: applyWithSecret, play: rotateSecret, expected: UNTOUCHED },
  ...WITNESS_SCENES,
  { name: "scale 3 to 5 to 3", play: scale, expected: UNTOUCHED },
  { name: "apply with 5 replicas, then 3", play: resize, expected: UNTOUCHED },
  { name: "the leader's pod deleted", play: deleteLeader, expected: GRACEFUL },
  { name: "the leader's pod deleted, in Deno", values: DENO, play: deleteLeader, expected: GRACEFUL },
  { name: "the leader's container killed", play: killLeader, expected: CRASH },
  { name: "the leader's container killed, in Deno", values: DENO, play: killLeader, expected: CRASH },
  { name: "evictions against the budget", play: evictLeader, expected: GRACEFUL },
  { name: "restricted, with a quota", start: applyUnderQuota, play: deleteLeader, expected: GRACEFUL },
  { name: "apply from nothing", expected: UNTOUCHED },
  {
    name: "sidecar in place of leader-elector",
    short: true,
    values: { name: "jobs", service: "jobs-members", witness: true, workload: "deployment" },
    start: replaceElector,
  },
  { name: "sidecar's page by port-forward", values: SIDECAR, start: forwardToPage },
  { name: "kustomize with a name prefix", values: { name: "eu-app" }, start: applyWithPrefix },
  { name: "the leader's node cut off and healed", short: true, alone: true, play: cutOffLeader, expected: CRASH },
  LEADER_SERVICE_SCENE,
  LEADER_SERVICE_ROLLOUT_SCENE,
  ...REQUEST_SCENES,
  HTTP_EXAMPLE_SCENE,
  { name: "a dead node under a StatefulSet", alone: true, play: loseNode, expected: CRASH },
  { name: "most of a Deployment cut off", alone: true, values: DEPLOYMENT, play: cutOffMajority, expected: UNTOUCHED },
  { name: "the API server away for a minute", alone: true, play: stopApiServer, expected: UNTOUCHED },
];

/** Selects `all` scenes, the `short` ones, or those whose name contains one of the parts of `asked` between `|`. */
export function chosenScenes(asked: string): readonly Scene[] {
  if (asked === "all") return SCENES;
  return SCENES.filter(({ name, short }) =>
    asked === "short" ? short : asked.split("|").some((part) => name.includes(part))
  );
}
