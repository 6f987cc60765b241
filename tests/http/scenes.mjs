/** Plays each scene with both wrappers, and prints a line for each that fails. The argument selects scenes. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import https from "node:https";
import net from "node:net";
import { setImmediate } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { leaderMiddleware, leadOf, onLeader } from "@polis/democracy/http";
import express from "express";
import { Hono } from "hono";
import { csrf } from "hono/csrf";
import {
  ask,
  askRaw,
  bytesOf,
  deadUrl,
  FORMS,
  ignore,
  listen,
  open,
  play,
  Replica,
  serveFetch,
  serveNode,
  until,
} from "./replicas.mjs";

const LONG = { hold: 600_000 };
const SHORT = { hold: 50 };
const MIB = Buffer.alloc(2 ** 20);

async function echo(request, response) {
  const { method, url, headers } = request;
  response.end(JSON.stringify({ method, url, headers, body: String(await bytesOf(request)) }));
}

/** Starts a follower of a leader that answers with `listener`. */
async function follower(form, listener, options) {
  const member = new Replica({ patience: 50 });
  const leader = await member.follow(await serveNode(listener));
  return { member, leader, port: await form(member, options) };
}

function inHttp2(member) {
  const middleware = leaderMiddleware(member);
  return listen(http2.createServer((request, response) => middleware(request, response, ignore)));
}

/** Begins a POST in HTTP/2, whose body has no length. */
function postInHttp2(port) {
  return http2.connect(`http://127.0.0.1:${port}`).request({ ":method": "POST" }).on("error", ignore);
}

/** Writes until nothing is taken for a while, and returns the MiB that were. */
async function fill(stream) {
  for (let count = 1; count < 256; count++) {
    if (!stream.write(MIB) && !await Promise.race([once(stream, "drain"), sleep(200)])) return count;
  }
  return Infinity;
}

const WITH_BOTH = {
  async "the leader gets the request as it was sent"(form) {
    const { port } = await follower(form, echo);
    const headers = { host: "shop.test", cookie: "a=1; b=2", "accept-encoding": "x-own", "x-file": "résumé" };
    for (const path of ["/shop/a%2Fb?c=%20&d", "//127.0.0.3/shop"]) {
      for (
        const [method, body, framing] of [["GET"], ["POST"], ["PUT", "é"], ["DELETE", "a", {
          "transfer-encoding": "chunked",
        }]]
      ) {
        const seen = JSON.parse((await ask(port, { method, path, body, headers: { ...headers, ...framing } })).text);
        assert.deepEqual(seen, { method, url: path, body: body ?? "", headers: { ...seen.headers, ...headers } });
      }
    }
  },

  async "the client gets the answer as it was given"(form) {
    const body = gzipSync("saved");
    const headers = { "set-cookie": ["a=1", "b=2"], location: "/home", "content-encoding": "gzip" };
    const { port } = await follower(
      form,
      ({ url }, response) => response.writeHead(Number(url.slice(1)), headers).end(body),
    );
    for (const [status, method] of [[200, "HEAD"], [201], [204], [303], [304, "GET"], [401], [503]]) {
      const answer = await ask(port, { path: `/${status}`, method: method ?? "POST" });
      assert.deepEqual([answer.status, answer.headers], [status, { ...answer.headers, ...headers }]);
      assert.deepEqual(answer.bytes, method || status === 204 ? Buffer.alloc(0) : body);
      assert.notEqual(answer.headers.connection, "close");
      assert.equal(answer.headers["x-powered-by"], undefined);
    }
  },

  async "a response may have up to 256 KiB of headers"(form) {
    const { port } = await follower(
      form,
      ({ url }, response) => response.setHeader("link", "a".repeat(url.slice(1))).end(),
    );
    for (const [size, status] of [[20_000, 200], [260_000, 200], [270_000, 502]]) {
      const text = await askRaw(port, `GET /${size} HTTP/1.1`, "Host: shop.test");
      assert.deepEqual([Number(text.split(" ")[1]), text.includes("a".repeat(size))], [status, status === 200]);
    }
  },

  async "the log says that a connection did not open in time"(form) {
    const member = new Replica();
    const silent = await listen(net.createServer((socket) => socket.on("error", ignore)));
    await member.follow(silent, `https://127.0.0.1:${silent}`);
    assert.equal((await ask(await form(member, SHORT))).status, 503);
    assert.match(member.warnings.join(), /did not open in time$/);
  },

  async "an upload that the leader refuses unread gets that answer"(form) {
    const { port } = await follower(form, (_, response) => response.writeHead(413).end("too large"));
    const { call, head } = open(port);
    call.write(MIB.subarray(0, 30_000));
    assert.equal(String(await bytesOf(await head)), "too large");
  },

  async "an upload that the leader accepts early arrives whole"(form) {
    let upload;
    const { port } = await follower(form, (request, response) => {
      upload = bytesOf(request);
      setImmediate(() => response.writeHead(202).end("accepted"));
    });
    // Deno.serve and Bun.serve themselves drop the rest of an upload once a streamed answer has ended.
    const lengths = (globalThis.Deno ?? globalThis.Bun) && form === FORMS.onLeader ? [4] : [4, 4_000_000];
    for (const length of lengths) {
      const { call, head } = open(port, { headers: { "content-length": length } });
      call.write("ab");
      await sleep(50);
      call.end(Buffer.alloc(length - 2));
      assert.deepEqual([(await head).statusCode, (await upload).length], [202, length]);
    }
  },

  async "a leader that closes during an upload is heard if it has answered"(form) {
    const { port } = await follower(form, ({ url, socket }) => {
      socket.write(url === "/413" ? "HTTP/1.1 413 No\r\ncontent-length: 0\r\n\r\n" : "", () => socket.destroy());
    });
    for (const status of [413, 502]) {
      assert.equal((await ask(port, { path: `/${status}`, body: MIB.subarray(0, 500_000) })).status, status);
    }
  },

  async "an upload goes at the leader's pace"(form) {
    const { port } = await follower(form, ignore);
    const { call } = open(port);
    assert.ok(await fill(call) < 100);
    call.destroy();
  },

  async "a download goes at the client's pace, and ends when the client leaves"(form) {
    let source;
    const { port } = await follower(form, (_, response) => (source = response).write("a"));
    const { call, head } = open(port);
    call.end();
    await head;
    assert.ok(await fill(source) < 100);
    call.destroy();
    await once(source, "close");
  },

  async "an upload that breaks off does so on the leader too"(form) {
    let upload;
    const { member, port } = await follower(form, (request) => upload = bytesOf(request));
    const { call } = open(port);
    call.write("a");
    await until(() => upload);
    call.destroy();
    await assert.rejects(upload);
    assert.deepEqual(member.warnings, []);
  },

  async "a request that was sent gets a 502, and is not sent again"(form) {
    let count = 0;
    const { member, port } = await follower(form, ({ socket }) => ++count && socket.destroy());
    assert.deepEqual([(await ask(port)).status, (await ask(port, { method: "GET" })).status, count], [502, 502, 2]);
    assert.match(member.warnings.join("\n"), /^.*gets a 502.*$/);
  },

  async "a request that found no connection goes to the next leader, or runs here"(form) {
    const member = new Replica();
    const port = await form(member, LONG);
    const next = await serveNode(echo);
    for (const [elect, expected] of [[() => member.follow(next), /"body":"a=1"/], [() => member.elect(), /here/]]) {
      await member.follow(0, await deadUrl());
      const answer = ask(port);
      await sleep(50);
      await elect();
      assert.match((await answer).text, expected);
    }
    assert.deepEqual(member.warnings, []);
  },

  async "the log names a missing and a dead url once, without its password"(form) {
    const dead = (await deadUrl()).replace("//", "//me:hunter2@");
    for (const [url, cause] of [[null, /no valid "url"/], ["localhost:80", /no valid/], [dead, /127.*no connection/]]) {
      const member = new Replica();
      await member.follow(0, url);
      const port = await form(member, SHORT);
      assert.deepEqual([(await ask(port)).status, (await ask(port)).status, member.warnings.length], [503, 503, 1]);
      assert.match(member.warnings[0], cause);
      assert.doesNotMatch(member.warnings[0], /hunter2/);
    }
  },

  async "a former leader passes a request on only under a higher token"(form) {
    const member = new Replica();
    const port = await form(member, SHORT);
    await member.follow(port);
    assert.equal((await ask(port)).status, 503);
    assert.match(member.warnings[0], /has reached this member/);
    await member.follow(await form(member, LONG));
    const answer = ask(await form(member, LONG));
    await sleep(100);
    await member.follow(await serveNode(echo));
    assert.equal(JSON.parse((await answer).text).body, "a=1");
  },

  async "a client that sets the header fails only its own request, in one election"(form) {
    const { port } = await follower(form, echo, SHORT);
    const other = await follower(form, echo, SHORT);
    const name = Object.keys(JSON.parse((await ask(port)).text).headers).find((each) =>
      each.startsWith("x-democracy-hop-")
    );
    const statusOf = async (to, value) => (await ask(to, { headers: { [name]: value } })).status;
    assert.deepEqual([await statusOf(port, "9"), await statusOf(port, "x"), await statusOf(other.port, "9")], [
      503,
      200,
      200,
    ]);
  },

  async "a silent former leader is waited for only while it is alive"(form) {
    let count = 0;
    const { member, leader, port } = await follower(form, ({ url }, response) => {
      count += 1;
      if (url === "/begun") response.write("a");
    }, SHORT);
    const answers = [ask(port), ask(port, { path: "/begun" }).catch(() => ({ status: "cut" }))];
    await until(() => count === 2);
    await member.elect();
    assert.equal(await Promise.race([...answers, sleep(600, "waits")]), "waits");
    await member.removePeer(leader);
    assert.deepEqual((await Promise.all(answers)).map(({ status }) => status), [502, "cut"]);
  },

  async "the certificate must have the name in the url, whatever the Host"(form) {
    const keys = { cert: readFileSync("certificate.pem"), key: readFileSync("key.pem") };
    for (const [host, status, header] of [["127.0.0.1", 200, "shop.test"], ["localhost", 503, "127.0.0.1"]]) {
      const member = new Replica();
      await member.follow(0, `https://${host}:${await listen(https.createServer(keys, echo))}`);
      const port = await form(member, status === 200 ? LONG : SHORT);
      assert.equal((await ask(port, { headers: { host: header } })).status, status);
    }
  },
};

const ALONE = {
  async "the leader warns once of a body that a parser has read"() {
    const member = new Replica();
    await member.elect();
    const [parser, done] = [express.text({ type: () => true }), (_, response) => response.end()];
    const app = express().post("/right", leaderMiddleware(member), parser, leaderMiddleware(member), done);
    const port = await serveNode(app.use(parser, leaderMiddleware(member), done));
    for (const [path, body, count] of [["/right", "a", 0], ["/wrong", "", 0], ["/wrong", "a", 1], ["/wrong", "a", 1]]) {
      assert.deepEqual([(await ask(port, { path, body })).status, member.warnings.length], [200, count]);
    }
    assert.match(member.warnings[0], /On a follower.*503.*body parsers/);
  },

  async "a client without TLS does not count as secure because the leader's url is"() {
    const keys = { cert: readFileSync("certificate.pem"), key: readFileSync("key.pem") };
    const trusting = () => express().set("trust proxy", "loopback");
    const leader = https.createServer(keys, trusting().use((request, response) => response.end(request.protocol)));
    const member = new Replica();
    await member.follow(0, `https://127.0.0.1:${await listen(leader)}`);
    assert.equal((await ask(await serveNode(trusting().use(leaderMiddleware(member))))).text, "http");
  },

  async "of a repeated Host, the leader gets the first"() {
    const { port } = await follower(FORMS.leaderMiddleware, echo);
    assert.match(await askRaw(port, "GET / HTTP/1.1", "Host: first.test", "Host: second.test"), /"host":"first.test"/);
  },

  async "a response whose headers HTTP/2 refuses fails alone"() {
    const member = new Replica();
    await member.follow(
      await serveNode(({ url }, response) => response.setHeader("etag", url.slice(1).split(",")).end("ok")),
    );
    const session = http2.connect(`http://127.0.0.1:${await inHttp2(member)}`);
    await assert.rejects(bytesOf(session.request({ ":path": "/a,b" })));
    assert.equal(String(await bytesOf(session.request({ ":path": "/a" }))), "ok");
  },

  async "an upload in HTTP/2 that breaks off does so on the leader too"() {
    for (const leave of [(call) => call.destroy(new Error("No")), (call) => call.session.destroy()]) {
      let upload;
      const call = postInHttp2((await follower(inHttp2, (request) => upload = bytesOf(request))).port);
      call.write("a");
      await until(() => upload);
      leave(call);
      await assert.rejects(upload);
    }
  },

  async "a client in HTTP/2 may wait for the response before it sends its body"() {
    const call = postInHttp2(
      (await follower(inHttp2, (request, response) => {
        response.write("a");
        request.pipe(response);
      })).port,
    );
    await once(call, "response");
    assert.equal(String(await bytesOf(call.end("b"))), "ab");
  },

  async "a body that a parser has read gets a 503 at once"() {
    const forms = [
      (member) => serveNode(express().use(express.text({ type: () => true }), leaderMiddleware(member, LONG))),
      (member) => serveFetch((request) => request.text().then(() => onLeader(member, ignore, LONG)(request))),
    ];
    for (const form of forms) {
      const { member, port } = await follower(form, echo);
      assert.equal((await ask(port)).status, 503);
      assert.match(member.warnings[0], /body parsers/);
    }
  },

  async "one route of Hono takes a form behind a CSRF check"() {
    const serve = (member) => {
      const save = onLeader(member, async (request, c) => c.json([leadOf(request).token, await c.req.parseBody()]));
      return serveFetch(new Hono().use(csrf()).post("/shop", (c) => save(c.req.raw, c)).fetch);
    };
    const [leader, member] = [new Replica(), new Replica()];
    await leader.elect();
    await member.follow(await serve(leader));
    const headers = {
      host: "shop.test",
      origin: "http://shop.test",
      "content-type": "application/x-www-form-urlencoded",
    };
    assert.equal((await ask(await serve(member), { headers, body: "a=1" })).text, '[1,{"a":"1"}]');
  },

  async "in Express, a hand-over waits for end(), even if the client has left"() {
    const { member, response } = await abandonedRequest(600_000);
    const resigned = member.resign();
    assert.equal(await Promise.race([resigned, sleep(100, "waits")]), "waits");
    response.json({});
    await resigned;
  },

  async "in Express, a request without end() is forgotten patience after its client has left"() {
    const { member } = await abandonedRequest(50);
    await sleep(100);
    await member.resign();
    assert.deepEqual(member.warnings, []);
  },

  async "in Express, the head of a silent stream arrives unchanged"() {
    const begin = (_, response) => response.setHeader("x-file", "résumé").write("", "latin1");
    const { call, head } = open((await follower(FORMS.leaderMiddleware, begin)).port);
    call.end();
    assert.equal((await head).headers["x-file"], "résumé");
  },

  async "a target with raw UTF-8 is passed on"() {
    const { member } = await follower(ignore, echo);
    const request = {
      url: "http://shop.test/?q=€",
      method: "GET",
      headers: new Headers(),
      body: null,
      bodyUsed: false,
    };
    const response = await onLeader(member, ignore)({ signal: new AbortController().signal, ...request });
    assert.equal((await response.json()).url, "/?q=%E2%82%AC");
  },

  async "a strict server passes on an answer without a body"() {
    const form = (member) =>
      listen(http.createServer({ rejectNonStandardBodyWrites: true }, express().use(leaderMiddleware(member))));
    const { port } = await follower(form, (_, response) => response.writeHead(204).end());
    assert.equal((await ask(port)).status, 204);
  },

  async "in Express, an error goes to the application's handler"() {
    const member = new Replica({ patience: 600_000 });
    await member.elect();
    const app = express().use(
      leaderMiddleware(member),
      leaderMiddleware(member),
      () => Promise.reject(new Error("No")),
    );
    app.use((error, _, response, _next) => response.status(500).send(error.message));
    assert.deepEqual([(await ask(await serveNode(app))).text, member.isLeader()], ["No", true]);
    await member.resign();
  },
};

const IN_BUN = {
  async "a handler that lifts the idle limit finishes through a follower, and another does not"() {
    // Bun checks its limit every 4 s.
    const later = (text) => sleep(6000, Buffer.from(text));
    async function* quietStream() {
      yield Buffer.from("be");
      yield later("gun");
    }
    const serve = (member) => {
      const fetch = onLeader(member, async (request, server) => {
        if (request.url.endsWith("/limited")) return new Promise(ignore);
        server.timeout(request, 0);
        return new Response(request.url.endsWith("/stream") ? quietStream() : await later("done"));
      });
      return Bun.serve({ hostname: "127.0.0.1", port: 0, idleTimeout: 2, fetch }).port;
    };
    const [leader, member] = [new Replica(), new Replica()];
    await leader.elect();
    await member.follow(serve(leader));
    const port = serve(member);
    const answers = await Promise.all(
      ["/slow", "/stream", "/limited"].map((path) => ask(port, { path, method: "GET" })),
    );
    assert.deepEqual([answers[0].text, answers[1].text, answers[2].status], ["done", "begun", 502]);
  },
};

async function abandonedRequest(patience) {
  const member = new Replica({ patience });
  await member.elect();
  let response;
  const { call } = open(await serveNode(express().use(leaderMiddleware(member), (_, given) => response = given)));
  call.end();
  await until(() => response);
  call.destroy();
  await once(response, "close");
  return { member, response };
}

const scenes = Object.entries({ ...ALONE, ...globalThis.Bun && IN_BUN });
for (const [wrapper, form] of Object.entries(FORMS)) {
  for (const [name, scene] of Object.entries(WITH_BOTH)) scenes.push([`${wrapper}: ${name}`, () => scene(form)]);
}
await play(scenes);
