/**
 * Datagrams in flight.
 *
 * @module
 */

import type { Machine, Packet } from "./machine.ts";
import type { Task } from "./timeline.ts";

/** Receives delivered datagrams. */
export interface Recipient<MemberState> {
  arrive(machine: Machine<MemberState>, packet: Packet, era: number): void;
}

/** A datagram in flight. There are millions, so each is a single object without a closure. */
export class Delivery<MemberState> implements Task {
  constructor(
    readonly recipient: Recipient<MemberState>,
    readonly machine: Machine<MemberState>,
    readonly packet: Packet,
    readonly era: number,
  ) {}

  run(): void {
    this.recipient.arrive(this.machine, this.packet, this.era);
  }
}
