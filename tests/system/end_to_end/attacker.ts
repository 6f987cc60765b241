/**
 * A network attacker that sends well-formed datagrams from its own socket. It can impersonate any member, but reads
 * only datagrams addressed to it.
 *
 * @module
 */

import { createSocket, type Socket } from "node:dgram";
import type { Ack, Boot, Message, Status } from "../../../src/core/message/message.ts";
import type { Payload } from "../../../src/wire/codec.ts";
import { createWire, type Packet, type Wire } from "../../../src/wire/wire.ts";
import { until } from "../../../support/harness/waiting.ts";

/** The identity that an attacker uses. */
export interface Persona {
  readonly boot: Boot;
  readonly id: string;
  readonly cluster: string;
  readonly secrets?: readonly string[];
}

const UNSET = { request: undefined, answer: undefined, gossip: undefined, voters: undefined } as const;

export class Attacker {
  readonly persona: Persona;
  readonly heard: Packet[] = [];
  /** The boot of the process that last replied from each address. */
  readonly #bootAt = new Map<string, Boot>();
  readonly #wire: Wire;
  readonly #socket: Socket = createSocket("udp4");
  /** The cookie that each process expects, by boot. */
  readonly #cookies = new Map<Boot, string>();
  #address = "";
  #beat = 1e6;

  constructor(persona: Persona) {
    this.persona = persona;
    this.#wire = createWire({ secrets: [], ...persona });
  }

  /** Binds to a free loopback port. */
  async bind(): Promise<this> {
    const reader = createWire({ secrets: [], ...this.persona, boot: "f".repeat(16) });
    this.#socket.on("message", (bytes, { address, port }) => {
      const opened = reader.open(bytes);
      if (!opened.ok) return;
      const packet = structuredClone(opened.packet);
      this.heard.push(packet);
      this.#bootAt.set(`${address}:${port}`, packet.from);
      const { payload } = packet;
      if (payload.kind === "ack" && payload.cookie !== "") this.#cookies.set(packet.from, payload.cookie);
    });
    await new Promise<void>((resolve) => this.#socket.bind(0, "127.0.0.1", resolve));
    const { address, port } = this.#socket.address();
    this.#address = `${address}:${port}`;
    return this;
  }

  /** Returns the boot of the process at `address`. Every reply carries it in cleartext. */
  async bootOf(address: string): Promise<Boot> {
    this.#bootAt.delete(address);
    this.ping(address);
    await until(`${address} answers`, () => this.#bootAt.has(address));
    return this.#bootAt.get(address)!;
  }

  /** Builds a status for the attacker, or for the member it impersonates. */
  status(changes: Partial<Status> = {}): Status {
    return {
      beat: ++this.#beat,
      incarnation: Date.now(),
      id: this.persona.id,
      address: this.#address,
      weight: 1,
      eligible: true,
      idle: true,
      voting: true,
      highestTerm: 0,
      leading: undefined,
      list: 0,
      hasMetadata: false,
      ...changes,
    };
  }

  ping(address: string, changes: Partial<Status> = {}, message: Partial<Message> = {}, cookie = ""): void {
    const ping = { kind: "ping", nonce: 7, hears: true, status: this.status(changes), ...UNSET, ...message };
    this.send(address, ping as Message, cookie);
  }

  /** Joins the process at `address` as a peer, if that process accepts strangers. */
  async join(address: string): Promise<{ readonly boot: Boot; readonly cookie: string }> {
    const boot = await this.bootOf(address);
    await until(`${address} issues a cookie`, () => this.#cookies.has(boot));
    const cookie = this.#cookies.get(boot)!;
    const ack: Ack = {
      kind: "ack",
      metadata: undefined,
      nonce: 0,
      cookie: this.persona.boot,
      status: this.status(),
      answer: undefined,
      gossip: undefined,
      voters: undefined,
    };
    this.send(address, ack, cookie);
    return { boot, cookie };
  }

  send(address: string, payload: Payload, cookie: string): void {
    const [host, port] = address.split(":");
    this.#socket.send(this.#wire.seal(cookie, payload).slice(), Number(port), host);
  }

  close(): Promise<void> {
    return new Promise((resolve) => this.#socket.close(() => resolve()));
  }
}
