/** One replica's member and handlers, for the programs that `shop.ts` writes. Their argument is the settings. */

import { createServer } from "node:http";
import process from "node:process";
import { Democracy } from "@polis/democracy";
import { leaderMiddleware, onLeader, onOwner, ownerMiddleware } from "@polis/democracy/http";
import { local } from "@polis/democracy/witness";

const { form, address, directory, options, hold, isBare, shardCount } = JSON.parse(process.argv[2]);
const { hostname, port, origin: url } = new URL(`http://${address}`);
const tell = (line) => console.log(JSON.stringify(line));

export const democracy = new Democracy({ ...local("shop", { directory }), ...options, metadata: { url }, signals: [] });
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

function handleInDeno(request) {
  if (request.method === "GET") return Response.json({ hello: "world" });
  return take(request.body, request.headers.get("x-order")).then((value) => Response.json(value));
}

function handleInNode(request, response) {
  const answer = (value) => response.setHeader("content-type", "application/json").end(JSON.stringify(value));
  if (request.method === "GET") answer({ hello: "world" });
  else take(request, request.headers["x-order"]).then(answer, () => response.destroy());
}

async function createHandler() {
  if (isBare) return form === "Deno" ? handleInDeno : handleInNode;
  const names = Array.from({ length: shardCount ?? 0 }, (_, n) => `orders-${n}`);
  const shards = shardCount && democracy.spread(names, { start() {} });
  let count = 0;
  const choose = () => names[count++ % shardCount];
  if (form === "Deno") {
    return shards ? onOwner(shards, choose, handleInDeno, { hold }) : onLeader(democracy, handleInDeno, { hold });
  }
  const middleware = shards ? ownerMiddleware(shards, choose, { hold }) : leaderMiddleware(democracy, { hold });
  if (form === "Express") return (await import("express")).default().use(middleware, handleInNode);
  return (request, response) => middleware(request, response, () => handleInNode(request, response));
}

/** Reports in a later turn, when the drain has added its listeners. */
function onListen() {
  setTimeout(() => tell({ isReady: true }));
}

export const handle = await createHandler();
export const place = { hostname, port: Number(port), onListen };

export function serve() {
  return form === "Deno" ? Deno.serve(place, handle) : createServer(handle).listen(place.port, hostname, onListen);
}

process.stdin.on("end", () => process.exit(1)).resume();
