/**
 * The handlers and probes of a pod in `request_scenes.ts`. Its member and its drain come from the manual.
 *
 * @module
 */

import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { leaderMiddleware, onLeader } from "@polis/democracy/http";
import { tell } from "./sample.mjs";

/** The ms that an order takes. It spans several requests, so that some run at each hand-over. */
const WORK = 200;

async function save(order) {
  const since = Date.now();
  await sleep(WORK);
  tell("request", { since, text: order });
  return order;
}

export function nodeServer(democracy) {
  const middleware = leaderMiddleware(democracy);
  return createServer((request, response) => {
    middleware(request, response, async () => response.end(await save(await text(request))));
  });
}

export function denoHandler(democracy) {
  return onLeader(democracy, async (request) => new Response(await save(await request.text())));
}

export function serveProbes(democracy) {
  createServer(({ url }, response) => {
    response.writeHead(url === "/readyz" && !democracy.isReady() ? 503 : 200).end();
  }).listen(4040);
}
