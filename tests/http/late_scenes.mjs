/** Each way to respond on a shard, in time and after its `stop`. Prints a line for each that fails. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http2 from "node:http2";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { leadOf, onOwner, ownerMiddleware } from "@polis/democracy/http";
import express from "express";
import { Hono } from "hono";
import { cors } from "hono/cors";
import { ask, bytesOf, ignore, listen, open, play, Replica, serveFetch, serveNode, until } from "./replicas.mjs";

const LOST = /may be lost/;

/** A member that owns one shard. A handler awaits `pause`, during which a late request's shard is stopped. */
async function owner(isLate) {
  const member = new Replica({ patience: 20 });
  const shards = member.spread(["a"], { start: ignore });
  await member.elect({ election: "a" });
  return { member, shards, pause: () => isLate ? shards.close() : sleep(1) };
}

/** Each responds with "saved", or with its status if that has no body. */
const RESPONSES = {
  json: (response) => response.cookie("order", "1").json("saved"),
  end: (response) => response.end("saved"),
  writeHead: (response) => response.writeHead(201, "Saved", { "content-length": 5 }).end("saved"),
  redirect: (response) => response.redirect(303, "/saved"),
  "writes with callbacks": async (response) => {
    await new Promise((resolve) => response.write("sav", resolve));
    await new Promise((resolve) => response.end("ed", resolve));
  },
  flushHeaders: (response) => (response.flushHeaders(), response.end("saved")),
  pipe: (response) => Readable.from(["sav", "ed"]).pipe(response),
};

async function inExpress(isLate, respond, begin = ignore, method = "POST") {
  const { shards, pause } = await owner(isLate);
  let hasReturned = false;
  const earlier = (_, response, next) => {
    response.set("access-control-allow-origin", "*").locals.shard = "a";
    next();
  };
  const toOwner = ownerMiddleware(shards, (_, response) => response.locals.shard);
  const app = express().use(earlier, toOwner, async (_, response) => {
    begin(response);
    await pause();
    await respond(response);
    hasReturned = true;
  });
  const answer = await ask(await serveNode(app), { method }).catch(() => ({ status: "cut" }));
  await until(() => hasReturned);
  return answer;
}

const SCENES = {
  async "a late 500 stays"() {
    const { status, text } = await inExpress(true, (response) => response.status(500).end("own"));
    assert.deepEqual([status, text], [500, "own"]);
  },

  async "a response that has begun goes on for a GET, and is cut for a POST"() {
    const [end, begin] = [(response) => response.end("ed"), (response) => response.write("sav")];
    assert.equal((await inExpress(true, end, begin, "GET")).text, "saved");
    assert.equal((await inExpress(true, end, begin, "POST")).status, "cut");
  },

  async "the streamed Response to a POST is whole in time, and cut when late"() {
    for (const [isLate, expected] of [[false, "saved"], [true, "cut"]]) {
      const { shards, pause } = await owner(isLate);
      const start = async (stream) => {
        stream.enqueue(Buffer.from("sav"));
        await sleep(50).then(pause);
        stream.enqueue(Buffer.from("ed"));
        stream.close();
      };
      const port = await serveFetch(onOwner(shards, () => "a", () => new Response(new ReadableStream({ start }))));
      assert.equal(await ask(port).then(({ text }) => text, () => "cut"), expected);
    }
  },

  async "a complete Response to a POST keeps its headers"() {
    const { shards } = await owner(false);
    const zipped = await serveNode((_, response) => {
      response.writeHead(200, { "content-encoding": "gzip" }).flushHeaders();
      setTimeout(() => response.end(gzipSync("saved")), 20);
    });
    const handlers = [
      () => new Response(),
      () => new Response("saved".repeat(20_000)),
      () => Response.json({}),
      () => new Response(new Blob(["saved".repeat(20_000)], { type: "application/pdf" })),
      () => fetch(`http://127.0.0.1:${zipped}`),
    ];
    for (const handler of handlers) {
      const [direct, wrapped] = await Promise.all([handler, onOwner(shards, () => "a", handler)].map(async (each) => {
        const { headers, text } = await ask(await serveFetch(each));
        return [
          headers["content-length"],
          headers["content-encoding"],
          headers["content-type"]?.toLowerCase().replace(" ", ""),
          text,
        ];
      }));
      assert.deepEqual(wrapped, direct);
    }
  },

  async "a client that leaves cancels the streamed Response to its POST, which then holds up no move"() {
    const { member, shards } = await owner(false);
    let isCancelled = false;
    const source = {
      pull: (stream) => sleep(5).then(() => stream.enqueue(Buffer.from("x"))),
      cancel: () => isCancelled = true,
    };
    const { call, head } = open(
      await serveFetch(onOwner(shards, () => "a", () => new Response(new ReadableStream(source)))),
    );
    call.end();
    await head;
    call.destroy();
    await until(() => isCancelled);
    await shards.close();
    assert.deepEqual(member.warnings, []);
  },

  async "a late response whose head was only prepared is cut"() {
    const { status } = await inExpress(true, RESPONSES.end, (response) => response.writeHead(200));
    assert.equal(status, "cut");
  },

  async "in HTTP/2, a late response after writeHead fails"() {
    const { shards, pause } = await owner(true);
    const middleware = ownerMiddleware(shards, () => "a");
    const server = http2.createServer((request, response) =>
      middleware(request, response, () => (response.writeHead(200), pause().then(() => response.end("saved"))))
    );
    await assert.rejects(bytesOf(http2.connect(`http://127.0.0.1:${await listen(server)}`).request()));
  },

  async "a stream that ends at the abort is whole, and holds up no move"() {
    const { member, shards } = await owner(true);
    const middleware = ownerMiddleware(shards, () => "a");
    const port = await serveNode((request, response) =>
      middleware(request, response, () => {
        response.writeHead(200, { "content-type": "text/event-stream" }).flushHeaders();
        leadOf(request).signal.onabort = () => response.end("data: moved");
        void shards.close();
      })
    );
    assert.deepEqual([(await ask(port, { method: "GET" })).text, member.warnings.length], ["data: moved", 0]);
  },

  async "in HTTP/2, a late response is a 502"() {
    const { shards, pause } = await owner(true);
    const middleware = ownerMiddleware(shards, () => "a");
    const server = http2.createServer((request, response) =>
      middleware(request, response, () => pause().then(() => response.end("saved")))
    );
    const stream = http2.connect(`http://127.0.0.1:${await listen(server)}`).request();
    assert.equal((await once(stream, "response"))[0][":status"], 502);
    assert.match(String(await bytesOf(stream)), LOST);
  },

  async "the manual's Hono middleware sends the 502, with its own headers"() {
    const finish = new (async () => {}).constructor("c", "next", "forward", readFileSync("hono_ending.txt", "utf8"));
    for (const [isLate, expected] of [[false, [200, "max-age=600"]], [true, [502, undefined]]]) {
      const { shards, pause } = await owner(isLate);
      const app = new Hono().use(
        cors(),
        (c, next) => finish(c, next, onOwner(shards, () => "a", () => next().then(() => c.res))),
      );
      app.post("/shop", (c) => pause().then(() => c.json("saved", 200, { "cache-control": "max-age=600" })));
      const { status, headers } = await ask(await serveFetch(app.fetch));
      assert.deepEqual([status, headers["cache-control"], headers["access-control-allow-origin"]], [...expected, "*"]);
    }
  },

  async "a request without a shard gets a 404"() {
    const { shards } = await owner(false);
    const ports = [
      serveNode(express().use(ownerMiddleware(shards, ignore))),
      serveFetch(onOwner(shards, ignore, ignore)),
    ];
    for (const port of ports) assert.match((await ask(await port)).text, /no shard/);
  },
};
for (const [name, respond] of Object.entries(RESPONSES)) {
  SCENES[`${name} is sent in time, and replaced when late`] = async () => {
    const timely = await inExpress(false, respond);
    assert.deepEqual([timely.status < 400, timely.text.includes("saved")], [true, true]);
    const { status, text, headers } = await inExpress(true, respond);
    const { "access-control-allow-origin": origin, "set-cookie": cookie, location } = headers;
    assert.deepEqual([status, origin, cookie, location], [502, "*", undefined, undefined]);
    assert.match(text, LOST);
  };
}

await play(Object.entries(SCENES));
