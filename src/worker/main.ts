/**
 * The worker's entry point.
 *
 * @module
 */

import { bindUdp } from "../transport/udp.ts";
import { batching } from "./batching.ts";
import { serve } from "./serve.ts";
import { parentPort } from "./port.ts";
import type { LoopCommand, LoopReport } from "./protocol.ts";

serve(batching(parentPort<LoopReport, LoopCommand>()), bindUdp);
