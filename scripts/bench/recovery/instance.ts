/**
 * One run of a member in a container, and the ways to end it.
 *
 * @module
 */

import type { Program } from "../peers/contender.ts";
import { Rival } from "../peers/rival.ts";
import { type Container, terminateInit } from "./container.ts";
import type { Lifetime } from "./gaps.ts";

/**
 * "stop" is `docker stop`: SIGTERM to pid 1, and SIGKILL after ten seconds. "nodemon" is SIGUSR2, which nodemon sends
 * when a file is saved.
 */
export type Ending = "kill" | "stop" | "nodemon" | "throw" | "exit";

const ENDINGS: Record<Ending, (rival: Rival) => Promise<void>> = {
  kill: (rival) => rival.kill(),
  stop(rival) {
    terminateInit(rival.pid);
    return rival.gone();
  },
  nodemon(rival) {
    rival.signal("SIGUSR2");
    return rival.gone();
  },
  throw: (rival) => rival.fail("throw"),
  exit: (rival) => rival.fail("exit"),
};

/** A member's process. */
export class Instance implements Lifetime {
  readonly container: Container;
  readonly rival: Rival;
  readonly from: number = Date.now();
  to = Infinity;

  constructor(container: Container, command: Program) {
    this.container = container;
    this.rival = new Rival(command);
  }

  get answers(): Lifetime["answers"] {
    return this.rival.answers;
  }

  /** Whether nobody has ended it. */
  get shouldRun(): boolean {
    return this.to === Infinity;
  }

  /** Ends it, and waits until it is gone. */
  async end(how: Ending): Promise<void> {
    await ENDINGS[how](this.rival);
    this.to = Math.min(this.to, Date.now());
  }
}
