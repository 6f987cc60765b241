/** One replica's member and handlers, for the programs that `shop.ts` writes. */

import { Buffer } from "node:buffer";
import { once } from "node:events";
import { Democracy } from "@polis/democracy";
import { leaderMiddleware, onLeader, onOwner, ownerMiddleware } from "@polis/democracy/http";
import { local } from "@polis/democracy/witness";
import { listen, settings, tell } from "./server.mjs";

const { form, address, directory, options, hold, isBare, isEligible = true, hasWork, shardCount } = settings;
const LARGE = Buffer.alloc(1_000_000, "a");

export const democracy = new Democracy({
  ...local("shop", { directory }),
  ...options,
  eligible: isEligible,
  metadata: { url: `http://${address}` },
  signals: [],
});
if (hasWork) democracy.whileLeading(({ signal }) => once(signal, "abort"));
democracy.on("elected", () => tell({ leads: true }));
democracy.on("resigned", () => tell({ leads: false }));
await democracy.ready;

/** Reads the body. An order then takes its time, and reports that it runs. */
async function take(body, order) {
  const [id, ms] = order?.split(" ") ?? [];
  const from = Date.now();
  if (id) tell({ run: { id, from } });
  let bytes = 0;
  for await (const chunk of body) bytes += chunk.length;
  if (id) {
    await new Promise((resolve) => setTimeout(resolve, Number(ms)));
    tell({ run: { id, from, to: Date.now() } });
  }
  return { id, bytes };
}

function handleFetch(request) {
  if (request.url.includes("/save/")) return request.json().then(({ item }) => Response.json({ saved: item.length }));
  if (request.url.includes("/large/")) return new Response(LARGE);
  if (request.method === "GET") return Response.json({ hello: "world" });
  return take(request.body, request.headers.get("x-order")).then((value) => Response.json(value));
}

function handleInNode(request, response) {
  const answer = (value) => response.setHeader("content-type", "application/json").end(JSON.stringify(value));
  if (request.url.includes("/save/")) {
    // An async iterator would hide the wrapper's cost behind its own.
    const chunks = [];
    request.on("data", (chunk) => chunks.push(chunk));
    request.on("end", () => answer({ saved: JSON.parse(Buffer.concat(chunks)).item.length }));
  } else if (request.url.includes("/large/")) response.end(LARGE);
  else if (request.method === "GET") answer({ hello: "world" });
  else take(request, request.headers["x-order"]).then(answer, () => response.destroy());
}

async function createHandler() {
  const takesFetch = form !== "Node" && form !== "Express";
  if (isBare) return takesFetch ? handleFetch : handleInNode;
  const names = Array.from({ length: shardCount }, (_, n) => `orders-${n}`);
  const shards = shardCount && democracy.spread(names, { start() {} });
  const choose = ({ url }) => url.slice(url.lastIndexOf("/") + 1);
  if (takesFetch) {
    return shards ? onOwner(shards, choose, handleFetch, { hold }) : onLeader(democracy, handleFetch, { hold });
  }
  const middleware = shards ? ownerMiddleware(shards, choose, { hold }) : leaderMiddleware(democracy, { hold });
  if (form === "Express") return (await import("express")).default().use(middleware, handleInNode);
  return (request, response) => middleware(request, response, () => handleInNode(request, response));
}

export const handle = await createHandler();
export const serve = () => listen(handle);
