/**
 * The loop on the application's thread, for `isolation: "none"`. The npm package evaluates this module at its first
 * use, with its own copy of all that it imports. See scripts/npm/bundle.ts.
 *
 * @module
 */

import { bindUdp } from "../transport/udp.ts";
import { localPorts, type Thread } from "./port.ts";
import type { LoopCommand, LoopReport } from "./protocol.ts";
import { serve } from "./serve.ts";

/** Starts a loop on this thread. */
export function startLocal(): Thread<LoopCommand, LoopReport> {
  const [near, far] = localPorts<LoopCommand, LoopReport>();
  serve(far, bindUdp);
  return { ...near, terminate: () => Promise.resolve() };
}
