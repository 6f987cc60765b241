/** A loop without its host. */

import { type Clock, SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { LeaseClock } from "../../src/ipc/lease_clock.ts";
import { Counters } from "../../src/ipc/counters.ts";
import { LeaseView, SharedLeases } from "../../src/ipc/lease_view.ts";
import { Stamp } from "../../src/ipc/stamp.ts";
import { resolveOptions } from "../../src/options/options.ts";
import type { Bind, DatagramHandlers } from "../../src/transport/datagram.ts";
import { Backlog } from "../../src/ipc/backlog.ts";
import { drawEntropy } from "../../src/ipc/entropy.ts";
import { Latch } from "../../src/ipc/latch.ts";
import { serve } from "../../src/worker/serve.ts";
import { localPorts, type Port } from "../../src/ipc/port.ts";
import type { LoopCommand, LoopReport } from "../../src/ipc/protocol.ts";
import { STEADY } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";

export interface Bench {
  readonly port: Port<LoopCommand, LoopReport>;
  readonly view: LeaseView;
  readonly stamp: Stamp;
  readonly counters: Counters;
  readonly outgoing: Backlog;
  readonly reports: LoopReport[];
  readonly sockets: { handlers: DatagramHandlers; closed: boolean }[];
  /** Waits for a report. */
  hears(type: LoopReport["type"]): Promise<void>;
}

/** How to start a loop. */
interface BenchOptions {
  readonly watched?: boolean;
  readonly preparesLeave?: boolean;
  readonly bind?: Bind;
  readonly clock?: Clock;
  /** The clock of the application's thread. */
  readonly ownClock?: Clock;
  /** The member's options. */
  readonly member?: object;
}

/** Starts a loop on this thread with a stub socket. */
export function start({ ownClock = SYSTEM_CLOCK, ...options }: BenchOptions = {}): Bench {
  const [port, far] = localPorts<LoopCommand, LoopReport>();
  const reports: LoopReport[] = [];
  const sockets: Bench["sockets"] = [];
  port.receive((report) => reports.push(report));
  const bind: Bind = (address, handlers) => {
    const socket = { handlers, closed: false };
    sockets.push(socket);
    return Promise.resolve({
      address,
      send: () => {},
      close: () => {
        socket.closed = true;
        return Promise.resolve();
      },
    });
  };
  serve(far, options.bind ?? bind, options.clock);
  const [leases, stamp] = [new SharedLeases(), new Stamp()];
  const view = new LeaseView(leases, undefined, new LeaseClock(ownClock));
  const [counters, outgoing] = [new Counters(), new Backlog("outgoing")];
  const { settings } = resolveOptions({
    source: "127.0.0.1:12345",
    peers: [],
    ...options.member ?? STEADY,
    broadcast: false,
  });
  stamp.write(ownClock.now());
  port.post({
    type: "start",
    settings,
    view: view.buffer,
    leases: leases.buffer,
    stamp: stamp.buffer,
    counters: counters.buffer,
    incoming: new Backlog("incoming").buffer,
    outgoing: outgoing.buffer,
    entropy: drawEntropy(),
    latch: new Latch().buffer,
    sentAt: ownClock.now(),
    watched: options.watched ?? false,
    preparesLeave: options.preparesLeave,
    fenced: false,
  });
  const hears = (type: LoopReport["type"]): Promise<void> =>
    until(`the loop says ${type}`, () => reports.some((report) => report.type === type));
  return { port, view, stamp, counters, outgoing, reports, sockets, hears };
}
