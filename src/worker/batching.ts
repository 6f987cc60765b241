/**
 * Batches the reports about named elections. A hand-over makes hundreds at once, and each message between threads costs more
 * than the election that it reports.
 *
 * @module
 */

import { soon } from "../base/soon.ts";
import type { Port } from "../ipc/port.ts";
import type { LoopCommand, LoopReport } from "../ipc/protocol.ts";

/** Wraps the worker's port. Reports keep their order, and none waits longer than the current task. */
export function batching(port: Port<LoopReport, LoopCommand>): Port<LoopReport, LoopCommand> {
  const waiting: LoopReport[] = [];
  const flush = (): void => {
    if (waiting.length > 0) port.post({ type: "batch", reports: waiting.splice(0) });
  };
  return {
    receive: (handler) => port.receive(handler),
    post(report, transfer): void {
      if ("election" in report && report.election !== undefined) {
        if (waiting.push(report) === 1) soon(flush);
        return;
      }
      flush();
      port.post(report, transfer);
    },
  };
}
