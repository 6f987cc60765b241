/**
 * The actions behind the demo page's buttons.
 *
 * @module
 */

import type { MemberAction } from "../../src/ui/page/change.ts";
import type { ProcessCluster } from "../../support/harness/process_cluster.ts";
import type { MemberProcess } from "../../support/harness/member_process.ts";
import { LACKS } from "../../support/harness/system.ts";

/** How long the two buttons block the main thread, in ms: below and above `stallTimeout`. */
export const BLOCKS = { block: 1500, hang: 5000 } as const;

const DONE: Readonly<Record<MemberAction, string>> = {
  crash: "is killed (SIGKILL)",
  start: "is restarted",
  block: `main thread is blocked for ${BLOCKS.block} ms`,
  hang: `main thread is blocked for ${BLOCKS.hang} ms`,
  pause: "is stopped (SIGSTOP)",
  resume: "is resumed (SIGCONT)",
  part: "is cut off from the others",
  rejoin: "reaches the others again",
  resign: "is asked to resign",
};

/** Whether the value names an action. */
export function isMemberAction(value: unknown): value is MemberAction {
  return typeof value === "string" && Object.hasOwn(DONE, value);
}

/** Applies actions to the demo's members. */
export class PageActs {
  /** Indexes of the members on the minority side of the partition. */
  readonly apart = new Set<number>();
  readonly #cluster: ProcessCluster;
  readonly #fail: (member: MemberProcess, error: unknown) => void;

  /** `fail` receives asynchronous errors. */
  constructor(cluster: ProcessCluster, fail: (member: MemberProcess, error: unknown) => void) {
    this.#cluster = cluster;
    this.#fail = fail;
  }

  /** Starts an action and returns its description. Throws if the action is not possible. */
  do(id: string, action: MemberAction): string {
    const place = this.#cluster.members.findIndex((member) => member.id === id);
    const member = this.#cluster.members[place];
    if (member === undefined) throw new Error(`There is no member ${JSON.stringify(id)}`);
    const { condition } = member;
    const may = (...conditions: readonly MemberProcess["condition"][]): void => {
      if (!conditions.includes(condition)) throw new Error(`Cannot ${action} ${id}: it is ${condition}`);
    };
    switch (action) {
      case "crash":
        may("running", "blocked", "paused");
        member.signal("SIGKILL");
        break;
      case "start":
        may("killed", "ended");
        this.#later(member, this.#restart(member));
        break;
      case "block":
      case "hang":
        may("running");
        this.#later(member, block(member, BLOCKS[action]));
        break;
      case "pause":
        if (LACKS.sigstop) throw new Error(`Cannot pause ${id}: ${LACKS.sigstop}`);
        may("running", "blocked");
        member.signal("SIGSTOP");
        break;
      case "resume":
        may("paused");
        member.signal("SIGCONT");
        break;
      case "part":
        this.apart.add(place);
        break;
      case "rejoin":
        this.apart.delete(place);
        break;
      case "resign":
        may("running");
        this.#later(member, member.ask({ name: "resign" }));
    }
    return DONE[action];
  }

  async #restart(member: MemberProcess): Promise<void> {
    // The address is free only when the process is gone.
    await member.gone();
    await this.#cluster.restart(member);
  }

  #later(member: MemberProcess, work: Promise<unknown>): void {
    // A member that was killed or paused meanwhile is not expected to reply.
    work.catch((error) => member.answers && this.#fail(member, error));
  }
}

async function block(member: MemberProcess, ms: number): Promise<void> {
  member.condition = "blocked";
  try {
    await member.ask({ name: "block", ms });
  } finally {
    if (member.condition === "blocked") member.condition = "running";
  }
}
