/**
 * Scenes that stop or kill processes on a healthy network.
 *
 * @module
 */

import { displacing } from "./displace.ts";
import type { Scene } from "./scene.ts";

/** All scenes with signals. */
export const SIGNALS: readonly Scene[] = [
  displacing({
    name: "leader stopped",
    strike(stage, leader): Promise<number> {
      leader.signal("SIGSTOP");
      return Promise.resolve(stage.now());
    },
    cutsOff: false,
  }),
  displacing({
    name: "leader killed",
    strike: ({ cluster }, leader) => cluster.crash(leader),
    cutsOff: false,
  }),
];
