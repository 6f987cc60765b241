/**
 * Starts the loop over UDP. In the npm package this is a bundle of its own, which the application's thread loads only
 * for `isolation: "none"`. See scripts/npm/loaders.ts.
 *
 * @module
 */

import { bindUdp } from "../transport/udp.ts";
import { batching } from "./batching.ts";
import { localPorts, parentPort, type Thread } from "../ipc/port.ts";
import type { LoopCommand, LoopReport } from "../ipc/protocol.ts";
import { serve } from "./serve.ts";

/** Starts a loop that the parent of this worker controls. */
export function serveParent(): void {
  serve(batching(parentPort<LoopReport, LoopCommand>()), bindUdp);
}

/** Starts a loop that this thread controls. */
export function startLocal(): Thread<LoopCommand, LoopReport> {
  const [near, far] = localPorts<LoopCommand, LoopReport>();
  serve(far, bindUdp);
  return { ...near, terminate: () => Promise.resolve() };
}
