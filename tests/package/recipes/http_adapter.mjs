// Hono's adapter replaces the global `Response` with a class of its own, which differs between its major versions.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import process from "node:process";
import { onLeader } from "@polis/democracy/http";
import { FakeDemocracy } from "@polis/democracy/testing";

const { serve } = await import(process.argv[2]);
const urlOf = (server) => `http://127.0.0.1:${server.address().port}`;
const COOKIES = ["a=1", "b=2"];

const leader = createServer((_, response) => response.writeHead(201, { "set-cookie": COOKIES }).end("saved"));
await once(leader.listen(0, "127.0.0.1"), "listening");
const member = new FakeDemocracy();
await member.addPeer("a", { metadata: { url: urlOf(leader) } });
await member.elect({ id: "a" });
const follower = serve({ fetch: onLeader(member, assert.fail), port: 0, hostname: "127.0.0.1" });
await once(follower, "listening");

const response = await fetch(urlOf(follower), { method: "POST", body: "job" });
assert.deepEqual([response.status, response.headers.getSetCookie(), await response.text()], [201, COOKIES, "saved"]);
process.exit();
