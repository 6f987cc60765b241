/**
 * Starts the loop over UDP. The application's thread loads this module only for `isolation: "none"`.
 *
 * @module
 */

import { bindUdp } from "../transport/udp.ts";
import { batching } from "./batching.ts";
import { parentPort } from "../ipc/port.ts";
import type { LoopCommand, LoopReport } from "../ipc/protocol.ts";
import type { LoopPort } from "./loop.ts";
import { serve } from "./serve.ts";

/** Starts a loop that the parent of this worker controls. */
export function serveParent(): void {
  serveUdp(batching(parentPort<LoopReport, LoopCommand>()));
}

/** Starts a loop that is controlled through `port`. */
export function serveUdp(port: LoopPort): void {
  serve(port, bindUdp);
}
