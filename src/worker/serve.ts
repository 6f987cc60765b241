/**
 * Starts a loop. Commands are queued until its socket is bound.
 *
 * @module
 */

import { type Clock, SYSTEM_CLOCK } from "../base/clock.ts";
import { AddressInUseError } from "../base/errors.ts";
import type { Bind, DatagramHandlers } from "../transport/datagram.ts";
import { type Command, Loop, type LoopPort, type Start } from "./loop.ts";
import { failure } from "../ipc/protocol.ts";
import type { Log } from "../base/log/events.ts";

/** Runs one member, controlled through `port`, from `start` to `close`. */
export function serve(port: LoopPort, bind: Bind, clock: Clock = SYSTEM_CLOCK): void {
  const waiting: Command[] = [];
  const stop = new AbortController();
  let loop: Loop | undefined;
  port.receive((command) => {
    if (command.type !== "start") {
      // Stop retrying a pending bind.
      if (command.type === "close") stop.abort();
      if (loop === undefined) waiting.push(command);
      else loop.obey(command);
      return;
    }
    open(command, port, bind, clock, stop.signal).then((opened) => {
      loop = opened;
      for (const early of waiting) opened.obey(early);
    }, (error: unknown) => port.post(stop.signal.aborted ? { type: "closed" } : failure(error)));
  });
}

async function open(start: Start, port: LoopPort, bind: Bind, clock: Clock, stop: AbortSignal): Promise<Loop> {
  let loop: Loop | undefined;
  const { source, maxPacketSize, witness } = start.settings;
  const handlers: DatagramHandlers = {
    onDatagram: (bytes, from) => loop?.receive(bytes, from),
    onError: (error) => loop?.fail(error),
    log: ((...line) => port.post({ type: "log", line })) satisfies Log,
  };
  const anyPort = source.replace(/\d+$/u, "0");
  const socket = await bind(source, handlers, maxPacketSize, stop).catch((error: unknown) => {
    if (witness?.choosesSource !== true || !(error instanceof AddressInUseError)) throw error;
    start = { ...start, settings: { ...start.settings, source: anyPort, advertise: anyPort } };
    return bind(anyPort, handlers, maxPacketSize, stop);
  });
  const settings = { ...start.settings, maxPacketSize: Math.min(maxPacketSize, socket.sendLimit ?? Infinity) };
  try {
    loop = new Loop({ ...start, settings }, port, socket, clock);
    return loop;
  } catch (error) {
    await socket.close();
    throw error;
  }
}
