/** Fake members behind real servers, for the scenes that run in Node, Deno and Bun. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { getRequestListener } from "@hono/node-server";
import { leaderMiddleware, onLeader } from "@polis/democracy/http";
import { FakeDemocracy } from "@polis/democracy/testing";
import express from "express";

export const ignore = () => {};
const HOST = "127.0.0.1";

export async function listen(server) {
  await once(server.listen(0, HOST), "listening");
  return server.address().port;
}

export const serveNode = (listener) => listen(http.createServer(listener));

/** Serves with the runtime's own server, and returns the port. */
export function serveFetch(fetch) {
  if (globalThis.Deno) return Deno.serve({ hostname: HOST, port: 0, onListen: ignore }, fetch).addr.port;
  if (globalThis.Bun) return Bun.serve({ hostname: HOST, port: 0, maxRequestBodySize: 2 ** 32, fetch }).port;
  return serveNode(getRequestListener(fetch));
}

/** Each form answers "here" if its member leads. Express cuts `/shop` from the `url` of a request. */
export const FORMS = {
  onLeader: (member, options) => serveFetch(onLeader(member, () => new Response("here"), options)),
  leaderMiddleware(member, options) {
    const handlers = [leaderMiddleware(member, options), (_, response) => response.end("here")];
    return serveNode(express().use("/shop", handlers).use(handlers));
  },
};

export class Replica extends FakeDemocracy {
  constructor(options) {
    const warnings = [];
    const logger = { debug: ignore, info: ignore, warn: (text) => warnings.push(text), error: ignore };
    super({ logger, ...options });
    this.warnings = warnings;
  }

  /** Makes a new peer the leader, under the next token. */
  async follow(port, url = `http://${HOST}:${port}`) {
    const id = crypto.randomUUID();
    await this.addPeer(id, { metadata: { url } });
    await this.elect({ id });
    return id;
  }
}

export async function until(holds) {
  while (!holds()) await sleep(5);
}

export async function bytesOf(stream) {
  const chunks = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** Begins a request, whose body the caller writes. */
export function open(port, options) {
  const agent = new http.Agent({ keepAlive: true });
  const call = http.request({ host: HOST, port, method: "POST", path: "/shop", agent, ...options });
  const head = once(call, "response").then(([response]) => response.on("error", ignore));
  head.catch(ignore);
  return { call: call.on("error", ignore), head };
}

export async function ask(port, { body, ...options } = { body: "a=1" }) {
  const { call, head } = open(port, options);
  call.end(body && Buffer.from(body));
  const response = await head;
  const bytes = await bytesOf(response);
  return { status: response.statusCode, headers: response.headers, bytes, text: bytes.toString() };
}

/** Sends these lines as they are, and returns the whole response as text. */
export async function askRaw(port, ...lines) {
  const socket = net.connect(port, HOST);
  socket.write([...lines, "Connection: close", "", ""].join("\r\n"));
  return String(await bytesOf(socket));
}

/** Returns a URL at which connections are refused. Holding the port on another address keeps it from other tests. */
export async function deadUrl() {
  return `http://127.0.0.2:${await listen(net.createServer())}`;
}

/** Plays the scenes that the program's argument selects, prints a line for each that fails, and exits. */
export async function play(scenes) {
  const chosen = scenes.filter(([name]) => name.includes(process.argv[2] ?? ""));
  assert.notEqual(chosen.length, 0);
  for (const [name, scene] of chosen) {
    await Promise.race([scene(), sleep(60_000).then(() => assert.fail("It hangs"))]).catch((error) => {
      console.log(`FAILED ${name}: ${error.stack}`);
      process.exitCode = 1;
    });
  }
  process.exit();
}
