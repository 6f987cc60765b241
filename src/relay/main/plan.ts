/**
 * Decides whether a member can have a witness's thread (see `../relay.ts`), and whether it needs one from its start.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import { DEFAULTS, LIMITS } from "../../base/limits.ts";
import type { Log } from "../../base/log/events.ts";
import { describeFailure } from "../../contracts/store_calls.ts";
import type { Settings } from "../../ipc/settings.ts";
import type { ShareThread } from "../../contracts/attachment.ts";
import { traitsOf } from "../../contracts/store_traits.ts";
import type { Witness } from "../../contracts/witness.ts";

/** How a member gets access to its witness's thread. */
export interface ThreadPlan {
  readonly share: ShareThread;
  /**
   * Whether the thread runs all the time, and not only once the application's thread lags. That is so if `stallTimeout`
   * allows a longer block than a leader can survive without an answer from the witness. With the default options it
   * does not.
   */
  readonly isLasting: boolean;
}

/** Returns undefined if the member can have no witness's thread, and logs the reason if its options call for one. */
export function planThread(witness: Witness, settings: Settings, log: Log): ThreadPlan | undefined {
  const { stallTimeout, drift } = settings;
  const longestBlock = Math.floor(settings.witness!.shortOutage * (1 - drift - 1 / LIMITS.readsPerOutage));
  const { thread } = traitsOf(witness);
  const isLasting = stallTimeout > longestBlock;
  if (thread === "needless") return undefined;
  let why = 'Its witness can be called only on that thread, so give it a URL instead of a client or a "driver", or ' +
    `raise "outage". ${ON_CHANGING.client}${settings.witness!.founding === "patient" ? `. ${ON_CHANGING.outage}` : ""}`;
  try {
    if (thread !== undefined) return { share: thread.locate(), isLasting };
  } catch (error) {
    why = `The thread that calls its witness meanwhile cannot run: ${describeFailure(error)}`;
  }
  if (!isLasting) return undefined;
  log(
    stallTimeout === DEFAULTS.stallTimeout ? "info" : "warn",
    "configuration",
    `This member is only sure to keep its leads if the main thread is blocked for less than ${longestBlock} ms, ` +
      `although "stallTimeout" is ${stallTimeout}. ${why}`,
  );
  return undefined;
}
