/** Which connection a forwarded request takes, and who closes it. Prints a line for each scene that fails. */

import { advance } from "./still_clock.mjs";
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import http from "node:http";
import http2 from "node:http2";
import net from "node:net";
import { getRequestListener } from "@hono/node-server";
import { leaderMiddleware, onLeader } from "@polis/democracy/http";
import { ask, bytesOf, FORMS, ignore, listen, open, play, Replica, serveFetch, serveNode, until } from "./replicas.mjs";

const UPLOAD = Buffer.alloc(20_000, "a");
const HAS_OWN_SERVER = (globalThis.Deno ?? globalThis.Bun) !== undefined;

/** Each answers with the port of the connection on which it has got the request. */
const LEADERS = {
  onLeader: (member) =>
    serveFetch(onLeader(member, async (request, server) => {
      await request.arrayBuffer();
      const port = server.incoming?.socket.remotePort ?? (server.remoteAddr ?? server.requestIP(request)).port;
      return new Response(String(port));
    })),
  leaderMiddleware(member) {
    const middleware = leaderMiddleware(member);
    return serveNode((request, response) =>
      middleware(request, response, () => bytesOf(request).then(() => response.end(`${request.socket.remotePort}`)))
    );
  },
};

async function followerOf(leaderPort, form) {
  const member = new Replica();
  await member.follow(leaderPort);
  return form(member);
}

async function pair(leaderForm, followerForm) {
  const leader = new Replica();
  await leader.elect();
  return followerOf(await leaderForm(leader), followerForm);
}

/** A client with one connection. */
function clientOf(port) {
  const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
  const send = async (body = "a") => {
    const { status, text, headers } = await ask(port, { agent, body });
    assert.deepEqual([status, headers["x-democracy-hop-connection"]], [200, undefined], text);
    return text;
  };
  /** Resolves with the leader's answer on the kept connection. */
  const warmUp = () => send().then(() => send());
  return { agent, send, warmUp };
}

/** A leader in `node:http` that keeps its sockets by their ports. A wrapper in the thread makes it confirm. */
async function openLeader(listener = (request, response) => response.end(`${request.socket.remotePort}`)) {
  leaderMiddleware(new Replica());
  const sockets = {};
  const server = http.createServer((request, response) => {
    sockets[request.socket.remotePort] = request.socket;
    listener(request, response);
  });
  server.keepAliveTimeout = 600_000;
  return { port: await listen(server), server, sockets };
}

/** Stands in for a follower. `send` resolves once the answer is complete. */
async function rawFollower(port) {
  const socket = net.connect(port, "127.0.0.1").on("error", ignore);
  await once(socket, "connect");
  let received = "";
  socket.on("data", (bytes) => received += bytes);
  const send = async ({ path = "/", wish, from = socket.localPort, body = "" } = {}) => {
    received = "";
    const header = wish ? `x-democracy-hop-connection: ${wish} ${from}\r\n` : "";
    socket.write(`POST ${path} HTTP/1.1\r\nhost: a\r\n${header}content-length: ${body.length}\r\n\r\n${body}`);
    await until(() => received.includes("done") || socket.destroyed);
    return received;
  };
  return { socket, send };
}

function readsUnlessEarly(request, response) {
  if (request.url === "/early") response.end("done");
  else if (request.url !== "/hangs") request.on("end", () => response.end("done"));
  request.resume();
}

const WITH_BOTH = {
  async "each client has its own connection, also for uploads"(wrapper) {
    const port = await pair(LEADERS[wrapper], FORMS[wrapper]);
    const clients = [clientOf(port), clientOf(port), clientOf(port)];
    const kept = await Promise.all(clients.map(({ warmUp }) => warmUp()));
    assert.equal(new Set(kept).size, 3);
    for (const body of ["a", UPLOAD, "", "a"]) {
      for (const [index, { send }] of clients.entries()) assert.equal(await send(body), kept[index]);
    }
  },

  async "a connection is reused only just after a sign of life, and within a second of its last request"(wrapper) {
    const port = await pair(LEADERS[wrapper], FORMS[wrapper]);
    const [client, other] = [clientOf(port), clientOf(port)];
    const kept = await client.warmUp();
    advance(11);
    assert.notEqual(await client.send(), kept);
    assert.equal(await client.send(), kept);
    for (let count = 0; count < 7; count++) {
      advance(150);
      await other.send();
    }
    assert.notEqual(await client.send(), kept);
  },

  async "only an upload leaves it to the leader when to close"(wrapper) {
    const leader = await serveNode(async (request, response) => {
      await bytesOf(request);
      response.end(`${request.headers.connection}, ${request.headers["x-democracy-hop-connection"]?.split(" ")[0]}`);
    });
    const port = await followerOf(leader, FORMS[wrapper]);
    assert.equal((await ask(port, { body: UPLOAD })).text, "keep-alive, close");
    for (const body of ["", "a"]) assert.equal((await ask(port, { body })).text, "close, undefined");
  },

  async "a leader that confirms nothing gets each request on a new connection"(wrapper) {
    const heads = [];
    const leader = net.createServer((socket) =>
      socket.on("error", ignore).once("data", (head) => {
        heads.push(/^connection: (.*)/imu.exec(head)[1]);
        socket.write("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok");
      })
    );
    const { send } = clientOf(await followerOf(await listen(leader), FORMS[wrapper]));
    for (let count = 0; count < 4; count++) await send();
    assert.deepEqual(heads, ["close", "keep-alive", "close", "close"]);
  },
};

const ALONE = {
  // This comes first, because the thread must not have served a follower in `node:http` yet.
  async "without the server's argument, only the servers of Deno and Bun are told to close after an upload"() {
    const tellsConnection = (request) => request.text().then(() => new Response(request.headers.get("connection")));
    const inAdapter = (handle) => serveNode(getRequestListener(handle, { overrideGlobalObjects: false }));
    for (const [serve, expected] of HAS_OWN_SERVER ? [[serveFetch, "close"], [inAdapter, "keep-alive"]] : []) {
      const port = await pair(
        (member) => serve((request) => onLeader(member, tellsConnection)(request)),
        FORMS.onLeader,
      );
      const send = async () => (await ask(port, { body: UPLOAD })).text;
      assert.deepEqual([await send(), await send()], ["keep-alive", expected]);
    }
  },

  async "a kept connection ends with its client, and when the leader is silent"() {
    const leader = await openLeader();
    const port = await followerOf(leader.port, FORMS.leaderMiddleware);
    const [leaving, staying] = [clientOf(port), clientOf(port)];
    const [first, second] = [leader.sockets[await leaving.warmUp()], leader.sockets[await staying.warmUp()]];
    leaving.agent.destroy();
    await until(() => first.destroyed);
    assert.equal(second.destroyed, false);
    advance(201);
    await until(() => second.destroyed);
  },

  async "a small body that comes late takes a new connection"() {
    const leader = await openLeader();
    let count = 0;
    const form = (member) => {
      const middleware = leaderMiddleware(member);
      return serveNode((request, response) => (middleware(request, response, ignore), count += 1));
    };
    const port = await followerOf(leader.port, form);
    const { agent, warmUp } = clientOf(port);
    const kept = await warmUp();
    const { call, head } = open(port, { agent, headers: { "content-length": 2 } });
    call.write("a");
    await until(() => count === 3);
    advance(1001);
    call.end("b");
    assert.equal((await head).statusCode, 200);
    assert.notEqual(String(await bytesOf(await head)), kept);
  },

  async "a leader's socket is not reused for a client without a socket of its own"() {
    const leader = await openLeader(({ url, headers, socket }, response) => {
      response.end(url === "/connection" ? headers.connection : `${socket.remotePort}`);
    });
    const inHttp2 = await followerOf(leader.port, (member) => {
      const middleware = leaderMiddleware(member);
      return listen(http2.createServer((request, response) => middleware(request, response, ignore)));
    });
    const session = http2.connect(`http://127.0.0.1:${inHttp2}`);
    const withoutArgument = (member) => serveFetch((request) => onLeader(member, ignore)(request));
    const forms = [withoutArgument, ...HAS_OWN_SERVER ? [FORMS.onLeader] : []];
    assert.equal(String(await bytesOf(session.request({ ":path": "/connection" }))), "close");
    const sends = [() => bytesOf(session.request()).then(String)];
    for (const form of forms) sends.push(clientOf(await followerOf(leader.port, form)).send);
    for (const send of sends) {
      const sockets = new Set();
      for (let count = 0; count < 4; count++) sockets.add(leader.sockets[await send()]);
      assert.equal(sockets.size, 4);
    }
  },

  async "the leader answers the request that is on its way when it destroys a confirmed socket"() {
    const { port, sockets } = await openLeader(readsUnlessEarly);
    const { socket, send } = await rawFollower(port);
    assert.match(await send({ wish: "keep" }), /^HTTP\/1.1 102 /u);
    sockets[socket.localPort].destroy();
    assert.match(await send(), /^HTTP\/1.1 200 .*connection: close/isu);
    await until(() => socket.destroyed);
  },

  async "the leader destroys a confirmed socket during a request, or once no request can come"() {
    const { port, sockets } = await openLeader(readsUnlessEarly);
    const [busy, idle] = [await rawFollower(port), await rawFollower(port)];
    await idle.send({ wish: "keep" });
    const answer = busy.send({ wish: "keep", path: "/hangs" });
    await until(() => sockets[busy.socket.localPort]);
    assert.equal(sockets[busy.socket.localPort].destroy().destroyed, true);
    await answer;
    advance(2000);
    sockets[idle.socket.localPort].destroy();
    await until(() => idle.socket.destroyed);
  },

  async "node:http closes first after an upload that it has read"() {
    const { socket, send } = await rawFollower((await openLeader(readsUnlessEarly)).port);
    assert.match(await send({ wish: "close", body: String(UPLOAD) }), /^HTTP\/1.1 200 .*connection: close/isu);
    await until(() => socket.destroyed);
  },

  async "a server that has closed ends a connection that was busy then"() {
    const { port, server } = await openLeader((request, response) => {
      request.resume();
      setTimeout(() => (server.listening && server.close(), response.end("done")));
    });
    const { socket, send } = await rawFollower(port);
    assert.match(await send({ wish: "keep" }), /^HTTP\/1.1 102 .*done$/su);
    await send();
    await until(() => socket.destroyed);
  },

  async "a server that closes waits for no further request"() {
    const { port, server, sockets } = await openLeader(readsUnlessEarly);
    const { socket, send } = await rawFollower(port);
    await send({ wish: "keep" });
    server.closeAllConnections();
    server.close();
    await undefined;
    assert.equal(sockets[socket.localPort].destroyed, true);
  },

  async "a client's JSON among the arguments names no connection"() {
    const json = { requestIP: "a", incoming: { socket: {}, httpVersionMajor: 1 }, remoteAddr: { port: 1 } };
    const form = (member) => {
      const forward = onLeader(member, ignore);
      return serveFetch((request, server) => forward(request, json, server));
    };
    const port = await pair(LEADERS.onLeader, form);
    const [first, second] = [clientOf(port), clientOf(port)];
    const kept = await first.warmUp();
    assert.notEqual(await second.warmUp(), kept);
    assert.equal(await first.send(), kept);
  },

  async "the leader closes after an upload that it has answered early"() {
    const { port } = await openLeader(readsUnlessEarly);
    for (const wish of ["close", "keep-if-read"]) {
      const { socket, send } = await rawFollower(port);
      assert.match(await send({ wish, path: "/early", body: String(UPLOAD) }), /^HTTP\/1.1 200 /u);
      await until(() => socket.destroyed);
    }
  },

  async "a proxy's connection gets no 102, and no close that is not announced"() {
    const { send } = await rawFollower((await openLeader(readsUnlessEarly)).port);
    assert.match(await send({ wish: "close", from: 1, path: "/early" }), /^HTTP\/1.1 200 /u);
    assert.match(await send({ wish: "keep", from: 1 }), /^HTTP\/1.1 200 /u);
  },
};

const scenes = Object.entries(ALONE);
for (const wrapper of Object.keys(FORMS)) {
  for (const [name, scene] of Object.entries(WITH_BOTH)) scenes.push([`${wrapper}: ${name}`, () => scene(wrapper)]);
}
await play(scenes);
