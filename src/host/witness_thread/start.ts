/**
 * Starts a witness's thread if a member needs it, or says why there is none.
 *
 * @module
 */

import { DEFAULTS, LIMITS } from "../../base/limits.ts";
import type { Log } from "../../base/log/events.ts";
import { describeFailure } from "../../base/store_calls.ts";
import type { MessagePortLike } from "../../ipc/port.ts";
import type { Settings } from "../../options/settings.ts";
import { threadOf } from "../seams.ts";
import type { Witness } from "../witness.ts";

/** What the thread's start needs of the host. */
export interface ThreadOwner {
  readonly signal: AbortSignal;
  readonly log: Log;
  /** Gives the loop its port to the thread, or takes it away. */
  setPort(port: MessagePortLike | undefined): void;
}

/** Returns whether a thread has started. With the default times, the last confirmation outlasts `stallTimeout`. */
export function startWitnessThread(witness: Witness, settings: Settings, owner: ThreadOwner): boolean {
  const { cluster, timeout, stallTimeout, drift } = settings;
  const longestBlock = Math.floor(settings.witness!.shortOutage * (1 - drift - 1 / LIMITS.readsPerOutage));
  const thread = threadOf(witness);
  if (stallTimeout <= longestBlock || thread === "needless") return false;
  const report = (why: string): void =>
    owner.log(
      stallTimeout === DEFAULTS.stallTimeout ? "info" : "warn",
      "configuration",
      `This member is only sure to keep its leads if the main thread is blocked for less than ${longestBlock} ms, ` +
        `although "stallTimeout" is ${stallTimeout}. ${why}`,
    );
  if (thread === undefined) {
    report(
      'Its witness can be called only on that thread, so give it a URL instead of a client or a "driver", or raise "outage"',
    );
    return false;
  }
  const onFailure = (reason: string): void => {
    owner.setPort(undefined);
    report(`The thread that calls its witness meanwhile cannot run: ${reason}`);
  };
  try {
    owner.setPort(thread.connect({ cluster, timeout, signal: owner.signal, onFailure }));
    return true;
  } catch (error) {
    onFailure(describeFailure(error));
    return false;
  }
}
