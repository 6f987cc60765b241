// A server that shuts down with its member.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { Democracy } from "@polis/democracy";
import { drain, type DrainableServer, type DrainOptions } from "@polis/democracy/http";

const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], signals: [] });
const server = createServer().listen(0, "127.0.0.1");
await Promise.all([democracy.ready, once(server, "listening")]);
const servers: DrainableServer[] = [server];
const options: DrainOptions = { delay: 10, timeLimit: 30_000 };
const drained: Promise<void> = drain(democracy, servers, options);
assert.equal(drain(democracy, server), drained);
await drained;
assert.equal(server.listening, false);
console.log("done");
