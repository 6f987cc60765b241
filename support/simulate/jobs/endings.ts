/**
 * What must follow when a firing ends unfinished: no attempt after an accepted cancel, and a warning after it is given up.
 *
 * @module
 */

import { type Claim, describeFiring, type Ending, type History, isSameFiring } from "./history.ts";
import { SECOND } from "./plan.ts";
import { AFTERMATH, ANSWER, EPOCH, type Scene, seconds } from "./scene.ts";

/** A member waits this many ms for an answer of its store. */
const CALL_DEADLINE = 10 * SECOND;

/** Fails if a firing or the `runOnce` got another attempt, though `cancel` had resolved for one of its runs. */
export function checkCancels(scene: Scene, history: History): void {
  for (const { claim, answer, from } of history.cancels) {
    if (answer !== "accepted") continue;
    scene.count("accepted cancel");
    const next = history.claims.find((each) => each.time > claim.time && isSameFiring(each, claim));
    if (next === undefined || next.time >= scene.plan.flushAt || opensSeries(history, claim, next)) continue;
    scene.fail("repeat", `${describeFiring(claim)} got another attempt after the cancel of ${seconds(from)}`);
  }
}

/** Whether an operator's retry or a later call of `runOnce` explains the claim that follows a cancelled one. */
function opensSeries(history: History, cancelled: Claim, next: Claim): boolean {
  if (!history.claims.includes(cancelled)) return false;
  if (next.at === null) return next.info.attempt === 1;
  return history.retriesOf(next).some(({ from, to }) => to >= cancelled.time && from <= next.time);
}

/** Fails if the record has shown a firing as given up, and no member has said so. Call it once the schedule is steady. */
export function checkGivenUp(scene: Scene, history: History): void {
  const owed = history.endings.filter((ending) => isOwedWarning(scene, ending));
  for (const ending of owed) {
    scene.count("given-up firing");
    const { at } = ending.claim;
    const line = `has given up its firing of ${new Date(EPOCH + at!).toISOString()}`;
    const lines = history.warnings.filter((text) => text.includes(line)).length;
    // A firing that is retried can be given up again.
    if (lines >= owed.filter(({ claim }) => claim.at === at).length) continue;
    scene.fail(
      "silence",
      `${describeFiring(ending.claim)} was given up at ${seconds(ending.swap.time)} without a warning`,
    );
  }
}

function isOwedWarning({ plan }: Scene, ending: Ending): boolean {
  const { claim, swap: { time, writer, isTroubled } } = ending;
  // Such a job only waits for its next firing, and the failure has its own line.
  if (claim.outcome === "failed" && plan.retries === 0 && plan.catchUp !== "all") return false;
  const knownAt = knownAtOf(ending);
  // The record may be gone before its writer can read it.
  if (isTroubled && time <= plan.flushAt + AFTERMATH && plan.flushAt <= knownAt && plan.flushAt < Infinity) {
    return false;
  }
  const endedAt = Math.min(writer.crashedAt, writer.closedAt);
  return endedAt === Infinity || endedAt > knownAt;
}

/** Returns when the writer could know that the ending is stored for good. A claim without a run can be withdrawn. */
function knownAtOf({ swap: { time, isTroubled }, carrier, readAt }: Ending): number {
  // The read may be the operator's, while the member's job still waits for a call of its own.
  const afterRead = readAt + CALL_DEADLINE;
  if (carrier !== undefined) return carrier.run?.from ?? afterRead;
  return isTroubled ? afterRead : time + ANSWER;
}
