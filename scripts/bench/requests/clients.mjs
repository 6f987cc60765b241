/**
 * Sends orders until stdin ends, and prints each outcome. Each line of stdin is the new route: a list of addresses. As
 * behind a Service, the route places only new connections. No client retries.
 */

import { once } from "node:events";
import { Agent, request } from "node:http";
import { connect } from "node:net";
import process from "node:process";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const CLIENTS = { keepAlive: 4, others: 2 };
/** In ms. Every tenth order is slow. */
const TIMES = { handler: 20, slowHandler: 500, longestPause: 300, limit: 60_000 };
const BODY = '{"item":"book"}';

let route;
let isOver = false;
let count = 0;

async function order(agent, id) {
  const headers = { "x-order": `${id} ${id % 10 === 0 ? TIMES.slowHandler : TIMES.handler}` };
  const response = await new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(TIMES.limit);
    request({ method: "POST", agent, headers, signal }, resolve).on("error", reject).end(BODY);
  });
  const answer = await text(response);
  if (answer !== JSON.stringify({ id: String(id), bytes: BODY.length })) {
    throw new Error(`${response.statusCode} ${answer.trim()}`);
  }
}

async function keepOrdering(keepAlive) {
  const agent = new Agent({ keepAlive });
  agent.createConnection = () => {
    const [host, port] = route[Math.floor(Math.random() * route.length)].split(":");
    return connect(Number(port), host);
  };
  while (!isOver) {
    const begun = performance.now();
    count += 1;
    const failure = await order(agent, count).catch((error) => error.message);
    console.log(JSON.stringify({ ms: performance.now() - begun, failure }));
    await sleep(Math.random() * TIMES.longestPause);
  }
  agent.destroy();
}

const input = createInterface({ input: process.stdin });
input.on("line", (line) => route = JSON.parse(line)).on("close", () => isOver = true);
await once(input, "line");
for (let index = 0; index < CLIENTS.keepAlive + CLIENTS.others; index++) keepOrdering(index < CLIENTS.keepAlive);
