import { connect, Server, type Socket } from "node:net";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { parseHttpAddress } from "../../src/sidecar/http_address.ts";
import { listen } from "../../src/sidecar/mod.ts";
import { sleep } from "../../support/harness/waiting.ts";
import { HAS_IPV6 } from "../../support/harness/loopbacks.ts";
import { skipIf } from "../tools.ts";
import { LACKS } from "../../support/harness/system.ts";

const ANY = { host: "127.0.0.1", port: 0 } as const;

Deno.test("idle connections do not lock others out for long", async () => {
  const { address, close } = await listen(() => new Response("ok\n"), ANY);
  const port = Number(address.slice(address.lastIndexOf(":") + 1));
  const idle: Socket[] = [];
  try {
    for (let count = 0; count < 600; count++) {
      const socket = connect(port, ANY.host).on("error", () => {});
      idle.push(socket);
    }
    const end = performance.now() + 60_000;
    let answer: string | undefined;
    while (answer === undefined && performance.now() < end) {
      await sleep(500);
      answer = await fetch(`http://${address}/`).then((response) => response.text(), () => undefined);
    }
    assertEquals(answer, "ok\n");
  } finally {
    for (const socket of idle) socket.destroy();
    await close();
  }
});

/** Returns whether the server kept the connection open and responds on it. */
async function isServed(socket: Socket): Promise<boolean> {
  return await new Promise((resolve) => {
    socket.once("data", () => resolve(true));
    socket.once("close", () => resolve(false));
    socket.once("error", () => resolve(false));
    socket.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  });
}

Deno.test({
  ...skipIf(
    LACKS.loopbackRange,
    "one client has at most a quarter of the connections, and others are answered meanwhile",
  ),
  fn: async () => {
    const { address, close } = await listen((_, client) => new Response(client), ANY);
    const port = Number(address.slice(address.lastIndexOf(":") + 1));
    const from = (localAddress: string): Socket =>
      connect({ port, host: ANY.host, localAddress }).on("error", () => {});
    const greedy = Array.from({ length: 200 }, () => from("127.0.0.2"));
    try {
      const served = await Promise.all(greedy.map(isServed));
      assertEquals(served.filter((is) => is).length, 128);
      const other = from("127.0.0.3");
      assertEquals(await isServed(other), true);
      other.destroy();
      greedy.find((_, index) => served[index])?.destroy();
      const end = performance.now() + 20_000;
      let isRoom = false;
      while (!isRoom && performance.now() < end) {
        const again = from("127.0.0.2");
        isRoom = await isServed(again);
        again.destroy();
      }
      assertEquals(isRoom, true, "the client can reuse the connections that it closed");
    } finally {
      for (const socket of greedy) socket.destroy();
      await close();
    }
  },
});

Deno.test("every response sets nosniff", async () => {
  const answers = [new Response("text"), new Response(null, { status: 204 }), Response.json({}, { status: 500 })];
  const { address, close } = await listen(() => answers.pop() ?? new Response(), ANY);
  try {
    for (let count = answers.length; count > 0; count--) {
      const response = await fetch(`http://${address}/`);
      assertEquals(response.headers.get("x-content-type-options"), "nosniff", String(response.status));
      await response.body?.cancel();
    }
  } finally {
    await close();
  }
});

Deno.test("an address in use is reported with advice", async () => {
  const { address, close } = await listen(() => new Response(), ANY);
  try {
    const port = Number(address.slice(address.lastIndexOf(":") + 1));
    const error = await assertRejects(() => listen(() => new Response(), { host: ANY.host, port }), Error);
    assertMatch(error.message, /^Cannot serve HTTP on 127\.0\.0\.1:\d+: the address is in use; choose another/u);
  } finally {
    await close();
  }
});

/** Listens on `text`, and returns the client's key as seen over IPv4 and over IPv6, or undefined for no answer. */
async function clientsOf(text: string): Promise<readonly (string | undefined)[]> {
  const { address, close } = await listen((_, client) => new Response(client), parseHttpAddress(text));
  const ask = (host: string): Promise<string | undefined> =>
    fetch(`http://${host}:${address.split(":").at(-1)}/`).then((response) => response.text(), () => undefined);
  try {
    return [await ask("127.0.0.1"), await ask("[::1]")];
  } finally {
    await close();
  }
}

Deno.test(
  skipIf(
    HAS_IPV6 ? LACKS.dualStack : "this machine has no IPv6",
    "an address without a host serves both IP families, and 0.0.0.0 only IPv4",
  ),
  async () => {
    assertEquals(await clientsOf(":0"), ["127.0.0.1", "::1"]);
    assertEquals(await clientsOf("0.0.0.0:0"), ["127.0.0.1", undefined]);
  },
);

Deno.test("an address without a host serves IPv4, also on a system without IPv6", async () => {
  assertEquals((await clientsOf(":0"))[0], "127.0.0.1");
  const { listen: original } = Server.prototype;
  Server.prototype.listen = function (this: Server, ...args: unknown[]): Server {
    if (args[1] !== "::") return Reflect.apply(original, this, args);
    queueMicrotask(() => this.emit("error", Object.assign(new Error("no IPv6"), { code: "EAFNOSUPPORT" })));
    return this;
  };
  try {
    assertEquals(await clientsOf(":0"), ["127.0.0.1", undefined]);
  } finally {
    Server.prototype.listen = original;
  }
});

// Other systems let a wildcard share its port with a specific address.
Deno.test(
  skipIf(
    HAS_IPV6 ? LACKS.linux : "this machine has no IPv6",
    "a port that is taken on IPv6 is reported, not served on IPv4 alone",
  ),
  async () => {
    using taken = Deno.listen({ hostname: "::1", port: 0 });
    const address = parseHttpAddress(`:${taken.addr.port}`);
    await assertRejects(
      () => listen(() => new Response(), address).then(({ close }) => close()),
      Error,
      "the address is in use",
    );
  },
);
