// A program that keeps each shard's state in memory, and saves it when the shard moves.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import type { Shard } from "@polis/democracy";
import { leadOf, onOwner, ownerMiddleware, type ShardRequest } from "@polis/democracy/http";
import { FakeDemocracy } from "@polis/democracy/testing";

const democracy = new FakeDemocracy({ patience: 60_000 });
const states = new WeakMap<Shard, string[]>();
const saved: Record<string, string[] | undefined> = {};
const shards = democracy.spread(["a", "b"], {
  start: (shard) => void states.set(shard, []),
  stop: (shard) => void (saved[shard.name] = states.get(shard)),
});
for (const election of ["a", "b"]) await democracy.elect({ election });
const add = (shard: Shard, text: string): string => `${shard.name} has ${states.get(shard)!.push(text)}`;

const post = onOwner(shards, (_request, name: string) => name, (request, name) => {
  const shard = leadOf(request satisfies ShardRequest);
  return new Response(add(shard, name.toUpperCase()));
}, { hold: 60_000 });
assert.equal(await (await post(new Request("http://chat.test/"), "a")).text(), "a has 1");
const lost = onOwner(shards, () => undefined, (_request, text: string) => new Response(text));
assert.equal((await lost(new Request("http://chat.test/"), "never")).status, 404);

const untyped = ownerMiddleware(shards, (request) => request.url.slice(1));
const typed = ownerMiddleware(shards, (request: IncomingMessage) => request.url?.slice(1), { hold: 60_000 });
const server = createServer((request, response) => {
  const handle = (): unknown => response.end(add(leadOf(request), leadOf<Shard>(request).name));
  untyped(request, response, () => typed(request, response, handle));
});
await once(server.listen(0, "127.0.0.1"), "listening");
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/b`;
assert.equal(await (await fetch(url, { headers: { connection: "close" } })).text(), "b has 1");

server.close();
await democracy.close();
assert.deepEqual(saved, { a: ["A"], b: ["b"] });
console.log("done");
