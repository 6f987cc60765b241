/**
 * Batches the commands and reports about named elections. There can be thousands at once, and without batches each
 * would cost a step of the core, a datagram or a message between threads. That overhead exceeds the work for the
 * election itself.
 *
 * @module
 */

import { builtin } from "../base/builtin.ts";
import { LIMITS } from "../base/limits.ts";
import { soon } from "../base/soon.ts";
import type { Port } from "../ipc/port.ts";
import type { CommandBatch, ElectionCommand, LoopCommand, LoopReport } from "../ipc/protocol.ts";

type Handler = (command: LoopCommand | CommandBatch) => void;

/**
 * Wraps the worker's port. Reports keep their order, and so do all commands but `run`. No report waits longer than the
 * current task.
 */
export function batching(port: Port<LoopReport, LoopCommand>): Port<LoopReport, LoopCommand | CommandBatch> {
  const waiting: LoopReport[] = [];
  const flush = (): void => {
    if (waiting.length > 0) port.post({ type: "batch", reports: waiting.splice(0) });
  };
  return {
    receive: (handler) => port.receive(inBatches(handler)),
    post(report, transfer): void {
      if (isNamed(report) || (report.type === "done" && waiting.length > 0)) {
        if (waiting.push(report) === 1) soon(flush);
        return;
      }
      flush();
      port.post(report, transfer);
    },
  };
}

/** Passes on one batch in each turn of the event loop, so that timers and datagrams come in between. */
function inBatches(handler: Handler): (command: LoopCommand) => void {
  const waiting: (LoopCommand | { readonly type: "batch"; readonly commands: ElectionCommand[] })[] = [];
  const next = (): void => {
    do handler(waiting.shift()!); while (waiting.length > 0 && waiting[0]!.type !== "batch");
    if (waiting.length > 0) builtin("node:timers").setImmediate(next);
  };
  return (command) => {
    // A run's hold depends on no other command, and would split the batches around it.
    if (command.type === "run") return handler(command);
    const last = waiting.at(-1);
    if (!isBatchable(command)) {
      if (last === undefined) handler(command);
      else waiting.push(command);
      return;
    }
    if (last === undefined) builtin("node:timers").setImmediate(next);
    if (
      last?.type === "batch" && batchTypeOf(last.commands[0]!) === batchTypeOf(command) &&
      last.commands.length < LIMITS.electionsPerStep
    ) {
      last.commands.push(command);
    } else waiting.push({ type: "batch", commands: [command] });
  };
}

/** A stake usually follows its `enter` at once. In one step, the two change the election list only once. */
function batchTypeOf({ type }: ElectionCommand): string {
  return type === "stake" ? "enter" : type;
}

function isBatchable(command: LoopCommand): command is ElectionCommand {
  return isNamed(command) && command.type !== "minted";
}

function isNamed(message: LoopCommand | LoopReport): boolean {
  return "election" in message && message.election !== undefined;
}
