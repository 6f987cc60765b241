/** The bounds on kept connections, and what ends one. `connection_scenes.mjs` plays whole requests in each runtime. */

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:net";
import { PassThrough } from "node:stream";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { Hop } from "../../src/http/hop.ts";
import { Upstream } from "../../src/http/upstream.ts";
import { until } from "../../support/harness/waiting.ts";

const CONFIRMS = "HTTP/1.1 200 OK\r\nx-democracy-hop-connection: keep\r\ncontent-length: 2\r\n\r\nok";
let now = 0;

/** A leader's port, under a clock that stands still. Disposal closes the connections that `connect` has returned. */
async function leader() {
  const stack = new AsyncDisposableStack();
  const original = SYSTEM_CLOCK.now;
  now += 1e9;
  SYSTEM_CLOCK.now = () => now;
  stack.defer(() => void (SYSTEM_CLOCK.now = original));
  const server = stack.use(createServer((socket) => socket.on("error", () => {}).resume()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://127.0.0.1:${server.address().port}`);
  const connect = (upstream, client) => {
    upstream.noteSignOfLife();
    const connection = upstream.connect(client);
    const closed = new Promise((resolve) => connection.socket.once("close", resolve));
    stack.defer(() => (connection.socket.destroy(), closed));
    return connection;
  };
  /** Makes a client known, and returns its second connection. */
  const second = (upstream, client) => {
    connect(upstream, client).socket.destroy();
    return connect(upstream, client);
  };
  return Object.assign(stack, { server, url, connect, second });
}

/** Sends a request on a kept connection. The leader answers at its first bytes. */
async function exchange(rig, answer, request) {
  const upstream = new Upstream(rig.url);
  const connection = rig.second(upstream, "a");
  const [[socket]] = await Promise.all([once(rig.server, "connection"), connection.settled]);
  socket.once("data", () => socket.write(answer));
  const whole = { method: "POST", target: "/", headers: [], takeBody() {}, onLeave: () => () => {}, ...request };
  const hop = new Hop(upstream, connection, whole);
  const ended = new Promise((resolve) => hop.onEnd(resolve));
  return { upstream, connection, socket, ended, answered: hop.send({}) };
}

Deno.test("all leaders together get 256 new kept connections at once, 100 a second, and 1024 in all", async () => {
  await using rig = await leader();
  const upstreams = Array.from({ length: 9 }, () => new Upstream(rig.url));
  let clients = 0;
  const keep = () => {
    let count = 0;
    while (count < 2000 && rig.second(upstreams[clients % 9], `client ${clients++}`).isKept) count += 1;
    return count;
  };
  const counts = [0, 1000, 60_000, 60_000, 60_000, 60_000].map((ms) => (now += ms, keep()));
  assertEquals(counts, [256, 100, 256, 256, 156, 0]);
});

Deno.test("a request whose client's connection is busy gets one that is not kept", async () => {
  await using rig = await leader();
  const upstream = new Upstream(rig.url);
  assertEquals([rig.second(upstream, "a").isKept, rig.connect(upstream, "a").isKept], [true, false]);
});

Deno.test("a connection is not reused after bytes that answer no request", async () => {
  await using rig = await leader();
  const { upstream, connection, socket, ended } = await exchange(rig, CONFIRMS);
  await ended;
  assertEquals([connection.isIdle, connection.isSpent(now)], [true, false]);
  socket.write(CONFIRMS);
  await until("the bytes arrive", () => connection.isSpent(now));
  assertEquals(rig.connect(upstream, "a") === connection, false);
});

Deno.test("a connection is not reused after a body that is shorter than announced", async () => {
  const bodies = [() => new PassThrough().end("abcd"), () => Promise.resolve(new Uint8Array(4))];
  for (const [takeBody, length] of bodies.flatMap((body) => [[body, 4], [body, 5]])) {
    await using rig = await leader();
    const request = { headers: [["content-length", `${length}`]], takeBody };
    const { connection, ended } = await exchange(rig, CONFIRMS, request);
    await ended;
    // The leader gets its time to close first.
    assertEquals([connection.isIdle, connection.socket.destroyed], [length === 4, false]);
  }
});

Deno.test("a refused upload resets its connection, which blocks no port", async () => {
  await using rig = await leader();
  const request = { headers: [["transfer-encoding", "chunked"]], takeBody: () => new PassThrough() };
  const { socket, answered } = await exchange(rig, "HTTP/1.1 429 No\r\ncontent-length: 2\r\n\r\nno", request);
  const ending = once(socket, "end").then(() => "FIN", ({ code }) => code);
  assertEquals([(await answered).status, await ending], [429, "ECONNRESET"]);
});

Deno.test("a leader is forgotten once it is silent, and none of its kept connections is open", async () => {
  await using rig = await leader();
  const upstream = new Upstream(rig.url);
  const busy = rig.second(upstream, "a");
  now += 60_000;
  assertEquals([upstream.sweep(), busy.socket.destroyed], [true, false]);
  busy.socket.destroy();
  assertEquals(upstream.sweep(), false);
});
