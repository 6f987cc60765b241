/**
 * Lowers the scheduling priority of a test process, so that it gets the processor time that others leave idle.
 *
 * @module
 */

import { setPriority } from "node:os";
import { sleep } from "../../support/harness/waiting.ts";

/** On Linux, this gives a tenth of the usual share of a busy processor. */
export const NICENESS = 10;
/** Linux lets users other than root change one autogroup every 100 ms, on the whole machine. */
const RETRY = { times: 5, after: 120 };

/** Lowers the priority of a process that leads its own session, and of its later children, as far as permitted. */
export async function lowerPriority(pid: number): Promise<void> {
  try {
    setPriority(pid, NICENESS);
  } catch {
    // The process has exited, or its priority is already lower.
  }
  if (Deno.build.os !== "linux") return;
  // With autogroups, a process's niceness counts only within its session. See sched(7).
  for (let tries = 0; tries < RETRY.times; tries++) {
    try {
      return await Deno.writeTextFile(`/proc/${pid}/autogroup`, String(NICENESS), { create: false });
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return;
      await sleep(RETRY.after);
    }
  }
}
