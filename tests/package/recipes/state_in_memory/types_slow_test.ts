/** The wrappers for shards in strict TypeScript, with the frameworks' own types. */

import { Project } from "../project.ts";

const PROGRAM = `import express from "express";
  import { type Context, Hono } from "hono";
  import type { Shard, Spread } from "@polis/democracy";
  import { leadOf, onLeader, onOwner, ownerMiddleware } from "@polis/democracy/http";
  declare const shards: Spread;
  declare function shardOf(room: string): string;
  declare function save(shard: Shard, room: string): Response;

  express().post("/rooms/:room", ownerMiddleware(shards, (request) => shardOf(request.params.room)), (request) => {
    save(leadOf(request), request.params.room);
    shardOf(leadOf<Shard>(request).name);
    // @ts-expect-error: the route keeps the types of its parameters.
    request.params.other;
  });
  express().use(ownerMiddleware(shards, (request, response) => request.get("x-shard") ?? response.locals.shard));
  // @ts-expect-error: an annotation counts.
  ownerMiddleware(shards, (request: express.Request) => request.parameters.room);
  // @ts-expect-error: choose must not be async.
  ownerMiddleware(shards, async () => "a");

  const byUrl = onOwner(shards, (request) => request.url, (request, c: Context) => c.json(shardOf(leadOf(request).name)));
  const byRoom = onOwner(shards, (_, room: string) => shardOf(room), (request, room) => save(leadOf(request), room));
  const byContext = onOwner(shards, (_, c: Context) => c.req.param("room"), () => new Response());
  new Hono().post("/:room", (c) => byUrl(c.req.raw, c)).put("/:room", (c) => byRoom(c.req.raw, c.req.param("room")));
  new Hono().post("/:room", (c) => byContext(c.req.raw, c));
  // @ts-expect-error: choose needs its argument.
  byContext(new Request("http://chat.test"));
  ({ name: "orders", ...leadOf(JSON.parse("")) });
  // Programs for the leader's wrappers compile as if there were no shards.
  ({ name: 5, ...leadOf(new Request("http://shop.test")) }).name.toFixed();
  const mock: typeof leadOf = () => ({ token: 1, signal: AbortSignal.abort() });
  // @ts-expect-error: a leader's lead has no name.
  onLeader(null!, (request) => new Response(leadOf(request).name.trim()));`;

Deno.test("choose needs no annotation in Express, and leadOf gives a shard", async () => {
  await using project = new Project();
  await project.install(["typescript", "@types/node", "@types/express", "hono"]);
  project.write("rooms.ts", PROGRAM);
  const flags = ["--strict", "--noEmit", "--skipLibCheck", "--module", "nodenext", "--target", "es2022"];
  await project.node("node_modules/typescript/bin/tsc", ...flags, "rooms.ts");
});
