/**
 * Delivers datagrams between the members of a memory network, with simulated delay, loss and partitions.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { Datagram, DatagramHandlers } from "../transport/datagram.ts";

/** Connects sockets by their addresses. */
export class Switchboard {
  /** The minimum and maximum delay of a datagram, in ms. */
  delay: readonly [number, number] = [1, 1];
  /** The share of datagrams that are lost. */
  loss = 0;
  /**
   * The number of the partition's side that each address is on. All addresses without an entry are on one further side.
   */
  sides: ReadonlyMap<string, number> = new Map();
  readonly #sockets = new Map<string, DatagramHandlers>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Opens a socket at a free address. */
  bind(address: string, handlers: DatagramHandlers): Datagram {
    this.#sockets.set(address, handlers);
    return {
      address,
      send: (bytes, to) => this.#send(new Uint8Array(bytes), address, to),
      close: () => {
        this.#sockets.delete(address);
        return Promise.resolve();
      },
    };
  }

  /**
   * Reports an error on a socket. The member that owns the socket then fails without telling its peers, as in a crash.
   */
  fail(address: string, error: Error): void {
    this.#sockets.get(address)?.onError(error);
  }

  #send(bytes: Uint8Array, from: string, to: string): void {
    if (!this.#connects(from, to) || this.#clock.jitter() < this.loss) return;
    const [least, most] = this.delay;
    this.#clock.after(least + Math.round(this.#clock.jitter() * (most - least)), () => {
      if (this.#connects(from, to)) this.#sockets.get(to)?.onDatagram(bytes, from);
    });
  }

  #connects(from: string, to: string): boolean {
    return this.sides.get(from) === this.sides.get(to);
  }
}
