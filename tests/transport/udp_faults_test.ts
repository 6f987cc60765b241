/** Real sockets on loopback, with the errors that other systems report. */

import { assertEquals, assertInstanceOf, assertLessOrEqual, assertMatch, assertRejects } from "@std/assert";
import type { Socket, SocketOptions } from "node:dgram";
import process from "node:process";
import { Democracy } from "../../mod.ts";
import { until } from "../../support/harness/waiting.ts";
import { builtin } from "../../src/base/builtin.ts";
import { AddressInUseError, BindError } from "../../src/base/errors.ts";
import type { Datagram } from "../../src/transport/datagram.ts";
import { bindUdp } from "../../src/transport/udp.ts";
import { QUICK } from "../../support/harness/members.ts";

const BYTE = new Uint8Array([1]);

function errorOf(code: string): Error {
  return Object.assign(new Error(`recvmsg ${code}`), { code });
}

/** Records the sockets that the transport creates, and what it tells its handlers. */
class Bench implements AsyncDisposable {
  readonly sockets: Socket[] = [];
  readonly errors: Error[] = [];
  readonly warnings: string[] = [];
  recoveries = 0;
  received = 0;
  /** The number of binds that fail because the address is not up. */
  refusals = 0;
  /** Replaces the addresses of this machine. */
  hosts: readonly string[] = ["127.0.0.1", "10.0.0.1"];
  readonly #bound: Datagram[] = [];
  readonly #real = {
    createSocket: builtin("node:dgram").createSocket,
    interfaces: builtin("node:os").networkInterfaces,
  };

  constructor() {
    Reflect.set(builtin("node:os"), "networkInterfaces", () => ({ all: this.hosts.map((address) => ({ address })) }));
    Reflect.set(builtin("node:dgram"), "createSocket", (options: SocketOptions) => {
      const socket = this.#real.createSocket(options);
      if (this.refusals-- > 0) Reflect.set(socket, "bind", () => socket.emit("error", errorOf("EADDRNOTAVAIL")));
      this.sockets.push(socket);
      return socket;
    });
  }

  async bind(source = "127.0.0.1:0"): Promise<Datagram> {
    const socket = await bindUdp(source, {
      onDatagram: () => this.received++,
      onError: (error) => this.errors.push(error),
      log: (level, event, text) => {
        if (level === "warn") this.warnings.push(text);
        if (event === "socket-recovered") this.recoveries++;
      },
    }, 1200);
    this.#bound.push(socket);
    return socket;
  }

  /** Fails the newest socket until it is closed, and returns the number of failures that this took. */
  break(): number {
    const socket = this.sockets.at(-1)!;
    for (let failures = 1; failures < 100_000; failures++) {
      socket.emit("error", errorOf("UNKNOWN"));
      try {
        socket.address();
      } catch {
        return failures;
      }
    }
    throw new Error("The socket stays open");
  }

  /** Waits until the socket receives from itself. */
  async hears(socket: Datagram): Promise<void> {
    const { received } = this;
    await until("a datagram arrives", () => (socket.send(BYTE, socket.address), this.received > received));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    Reflect.set(builtin("node:dgram"), "createSocket", this.#real.createSocket);
    Reflect.set(builtin("node:os"), "networkInterfaces", this.#real.interfaces);
    await Promise.all(this.#bound.map((socket) => socket.close()));
  }
}

Deno.test("udp: a failed receive for every datagram sent leaves the socket in use, whatever the code", async () => {
  await using bench = new Bench();
  const socket = await bench.bind();
  Reflect.set(bench.sockets[0]!, "send", () => {});
  for (const code of ["UNKNOWN", "ECONNRESET", "ENOBUFS"]) {
    for (let count = 0; count < 3000; count++) {
      socket.send(BYTE, socket.address);
      bench.sockets[0]!.emit("error", errorOf(code));
    }
  }
  Reflect.deleteProperty(bench.sockets[0]!, "send");
  await bench.hears(socket);
  assertEquals([bench.errors, bench.warnings, bench.sockets.length], [[], [], 1]);
});

Deno.test("udp: a socket that fails forever is replaced after a pause, with one warning", async () => {
  await using bench = new Bench();
  const socket = await bench.bind();
  assertEquals([bench.break(), bench.sockets.length], [2048, 1]);
  await until("the socket is replaced", () => bench.sockets[1]?.listenerCount("message") === 1);
  assertEquals(bench.break(), 16, "the failures of a replacement");
  await bench.hears(socket);
  assertEquals([bench.errors, bench.warnings.length, bench.recoveries], [[], 1, 1]);
  assertMatch(bench.warnings[0]!, /keeps failing \(recvmsg UNKNOWN\)/u);
  bench.break();
  await socket.close();
  assertEquals([bench.sockets.length, bench.warnings.length], [3, 2], "after a close during the next outage");
});

Deno.test("udp: a broken socket is lost if another has taken its address", async () => {
  await using bench = new Bench();
  const socket = await bench.bind();
  bench.break();
  await bench.bind(socket.address);
  await until("the loss is reported", () => bench.errors.length > 0);
  assertInstanceOf(bench.errors[0], AddressInUseError);
});

Deno.test("udp: a missing address is waited for only while the machine has no network", async () => {
  await using bench = new Bench();
  bench.refusals = 1;
  await assertRejects(() => bench.bind("127.0.0.2:0"), BindError, "no interface of this machine");
  bench.hosts = ["::1", "fe80::1"];
  bench.refusals = 2;
  await bench.bind();
  assertEquals(bench.warnings, [
    "Cannot bind 127.0.0.1:0 yet: the address is not up on this machine; trying again for 5 s",
  ]);
});

Deno.test("udp: on macOS, a message is split into datagrams that the system sends", async () => {
  await using bench = new Bench();
  using restore = new DisposableStack();
  const real = Object.getOwnPropertyDescriptor(process, "platform")!;
  restore.defer(() => Object.defineProperty(process, "platform", real));
  Object.defineProperty(process, "platform", { value: "darwin" });
  const options = {
    ...QUICK,
    source: "127.0.0.1:0",
    quorum: "none",
    isolation: "none",
    broadcast: false,
    maxPacketSize: 65_507,
  };
  await using receiver = new Democracy({ ...options, peers: [] });
  await receiver.ready;
  await using sender = new Democracy({ ...options, peers: [receiver.source] });
  await until("they meet", () => receiver.id in sender.nodes() && sender.id in receiver.nodes());
  let [largest, isHeard] = [0, false];
  bench.sockets[0]!.on("message", ({ length }) => largest = Math.max(largest, length));
  receiver.on("big", () => isHeard = true);
  sender.send("big", "x".repeat(20_000));
  await until("the message arrives", () => isHeard);
  assertLessOrEqual(largest, 9216);
});
