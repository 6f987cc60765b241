// Hono's adapter replaces the global `Response` with a class of its own, which differs between its major versions.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import process from "node:process";
import { forward } from "../forward.mjs";

const { serve } = await import(process.env.ADAPTER);
const urlOf = (server) => `http://127.0.0.1:${server.address().port}`;
const COOKIES = ["a=1", "b=2"];

const leader = createServer((_, response) => response.writeHead(201, { "set-cookie": COOKIES }).end("saved"));
await once(leader.listen(0, "127.0.0.1"), "listening");
const member = { leader: () => ({ id: "a", metadata: { url: urlOf(leader) } }) };
const follower = serve({ fetch: (request) => forward(member, request), port: 0, hostname: "127.0.0.1" });
await once(follower, "listening");

const response = await fetch(urlOf(follower), { method: "POST", body: "job" });
assert.deepEqual([response.status, response.headers.getSetCookie(), await response.text()], [201, COOKIES, "saved"]);
process.exit();
