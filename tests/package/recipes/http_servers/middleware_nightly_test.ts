/** Makes the mistakes that docs/guides/http-servers.md warns of, in the snippets that need no build. */

import { assertEquals } from "@std/assert";
import { PACKAGES, startSnippet } from "./middleware.ts";
import { assertOnlyFollowerFails } from "./scenes.ts";
import { Service } from "./service.ts";

/** `cors` creates `c.res` early, and Hono then copies its cookies over those of the forwarded response. */
const HONO_WITH_COOKIES = `import { setCookie } from "hono/cookie";
  import { cors } from "hono/cors";
  const cookie = (name) => (c, next) => {
    setCookie(c, name, "1");
    return next();
  };
  const app = new Hono().use(cors());`;

Deno.test("the mistakes of docs/guides/http-servers.md show only through a follower", async (t) => {
  await using service = new Service();
  await service.prepare(PACKAGES);
  const start = (name, ...changes) => startSnippet(service, name, ...changes);
  async function cookiesOf({ leader, follower }) {
    return [(await service.order(leader)).cookies, (await service.order(follower)).cookies];
  }

  const earlyReads = {
    Express: ["express()", "express().use(express.json())"],
    Fastify: ["onRequest", "preHandler"],
    Hono: ["toLeader,", 'validator("json", checkOrder), toLeader,'],
  };
  for (const [name, change] of Object.entries(earlyReads)) {
    await t.step(`${name} reads the body first`, async () => {
      await assertOnlyFollowerFails(service, await start(name, change), 503);
    });
  }

  await t.step("Hono sets a cookie first", async () => {
    const setUp = ["const app = new Hono();", HONO_WITH_COOKIES];
    const right = await start("Hono", setUp, ["toLeader,", 'toLeader, cookie("language"), cookie("session"),']);
    assertEquals(await cookiesOf(right), [["language", "session"], ["language", "session"]]);
    assertEquals((await service.order(right.follower, "invalid")).status, 422);
    const wrong = await start("Hono", setUp, ["toLeader,", 'cookie("language"), toLeader, cookie("session"),']);
    assertEquals(await cookiesOf(wrong), [["language", "session"], ["language"]]);
  });

  await t.step("Koa forwards from a mounted application", async () => {
    const mounted = "new Koa().use((ctx, next) => new Promise((run) => forward(ctx.req, ctx.res, run)).then(next))";
    const pair = await start("Koa", ['request.url?.startsWith("/orders")', "false"], ["new Koa()", mounted]);
    await assertOnlyFollowerFails(service, pair, 404);
  });

  await t.step("trust proxy lacks the replicas", async () => {
    const pair = await start("trust proxy", [', "127.0.0.0/30"', ""]);
    assertEquals(await cookiesOf(pair), [["session", "session.sig"], []]);
  });
});
