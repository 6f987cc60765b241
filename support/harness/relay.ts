/**
 * A UDP relay that injects network faults. Each member advertises a relay address, and its datagrams appear to come
 * from that address.
 *
 * @module
 */

import { createSocket, type RemoteInfo, type Socket } from "node:dgram";

/** Decides whether a datagram passes between the members with these indexes. */
export type Passes = (from: number, to: number) => boolean;

/** Returns the delay of each copy of a datagram, in ms. */
export type Delays = () => readonly number[];

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

function endpoint(address: string): Endpoint {
  const colon = address.lastIndexOf(":");
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
}

/** Forwards datagrams with configurable loss, delay and duplication. */
export class Relay {
  passes: Passes = () => true;
  /** By default, each datagram is delivered once without delay. */
  delays: Delays | undefined;
  passed = 0;
  /** Copies beyond the first. */
  doubled = 0;
  /** Datagrams delivered out of order on their link. */
  overtaken = 0;
  readonly #sockets: Socket[] = [];
  readonly #latest = new Map<string, number>();
  #members: readonly Endpoint[] = [];

  /**
   * Opens a socket for each bound address and returns the addresses to advertise. Uses free ports unless `at` is given.
   */
  async open(bound: readonly string[], at: readonly string[] = bound.map(() => "127.0.0.1:0")): Promise<string[]> {
    this.#members = bound.map(endpoint);
    for (const [place, address] of at.entries()) {
      const { host, port } = endpoint(address);
      const socket = createSocket("udp4");
      await new Promise<void>((resolve) => socket.bind(port, host, resolve));
      socket.on("message", (bytes: Uint8Array, remote: RemoteInfo) => this.#pass(bytes, remote, place));
      this.#sockets.push(socket);
    }
    return this.#sockets.map((socket) => `${socket.address().address}:${socket.address().port}`);
  }

  /** Frees the sockets. */
  async close(): Promise<void> {
    await Promise.all(this.#sockets.map((socket) => new Promise<void>((resolve) => socket.close(() => resolve()))));
  }

  #pass(bytes: Uint8Array, { address, port }: RemoteInfo, to: number): void {
    const from = this.#members.findIndex((member) => member.port === port && member.host === address);
    const target = this.#members[to];
    if (target === undefined || from === -1 || !this.passes(from, to)) return;
    const number = this.passed++;
    const send = (): void => this.#sockets[from]?.send(new Uint8Array(bytes), target.port, target.host);
    if (this.delays === undefined) return send();
    const way = `${from} ${to}`;
    for (const [copy, delay] of [...this.delays()].sort((one, other) => one - other).entries()) {
      if (copy > 0) this.doubled += 1;
      setTimeout(() => {
        const latest = this.#latest.get(way) ?? -1;
        if (copy === 0 && number < latest) this.overtaken += 1;
        this.#latest.set(way, Math.max(latest, number));
        send();
      }, delay);
    }
  }
}

/** Partitions `side` from the other members. */
export function parting(side: ReadonlySet<number>): Passes {
  return (from, to) => side.has(from) === side.has(to);
}
