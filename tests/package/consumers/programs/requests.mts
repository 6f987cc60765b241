// A program whose requests run on the leader, whichever replica gets them.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type LeaderMiddleware, leaderMiddleware, leadOf, onLeader, type RoutingOptions } from "@polis/democracy/http";
import { FakeDemocracy } from "@polis/democracy/testing";

const logger = { debug() {}, info() {}, warn() {}, error() {} };
const options: RoutingOptions = { hold: 60_000 };

const leader = new FakeDemocracy({ logger });
await leader.elect();
const middleware: LeaderMiddleware = leaderMiddleware(leader, options);
const server = createServer((request, response) => {
  middleware(request, response, () => response.end(`there under ${leadOf(request).token}`));
});
await once(server.listen(0, "127.0.0.1"), "listening");

const democracy = new FakeDemocracy({ logger });
const handle = onLeader(democracy, (request, place: string) => {
  const { token, signal }: { token: number; signal: AbortSignal } = leadOf(request);
  signal.throwIfAborted();
  return new Response(`${place} under ${token}`);
}, options);
const order = async (): Promise<Response> => await handle(new Request("http://shop.test/orders"), "here");

await democracy.addPeer("a", { metadata: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } });
await democracy.elect({ id: "a" });
assert.equal(await (await order()).text(), "there under 1");
await democracy.elect();
assert.equal(await (await order()).text(), "here under 2");
await democracy.close();
assert.equal((await order()).status, 503);

server.close();
await leader.close();
console.log("done");
