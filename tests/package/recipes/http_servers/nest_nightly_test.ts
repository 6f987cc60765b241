/** The snippet for NestJS, compiled with the example's settings. */

import { assertEquals } from "@std/assert";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { readExample } from "../../../examples.ts";
import {
  assertDrains,
  assertExits,
  assertForwards,
  assertOnlyFollowerFails,
  assertSameBothWays,
  assertSkipsDrain,
  assertUsual,
} from "./scenes.ts";
import { GATED, LISTEN, LOCAL, OBSERVE, Service, USUAL } from "./service.ts";

const MODULE = `// app.module.ts
  import type { IncomingMessage, ServerResponse } from "node:http";
  import { All, Body, Controller, HttpCode, type MiddlewareConsumer, Module, Post, Req, Res } from "@nestjs/common";
  import { Democracy } from "@polis/democracy";
  import { leaderMiddleware, leadOf } from "@polis/democracy/http";
  import { DemocracyModule } from "@polis/democracy/nestjs";
  import { local } from "@polis/democracy/witness";
  import { nodeMirror } from "./mirror.mjs";
  import { log, saveOrder } from "./orders.mjs";

  @Controller("orders")
  class Orders {
    @Post() @HttpCode(200)
    save(@Body() order: { kind: string }, @Req() request: IncomingMessage) {
      return saveOrder(order, leadOf(request));
    }
    @All("mirror/{*path}")
    mirror(@Req() request: IncomingMessage, @Res() response: ServerResponse) {
      return nodeMirror(request, response);
    }
    onApplicationShutdown() {
      log("shut down");
    }
  }

  const metadata = { url: "http://127.0.0.1:" + process.env.PORT };
  @Module({ imports: [DemocracyModule.forRoot({ ${LOCAL}, metadata })], controllers: [Orders] })
  export class AppModule {
    constructor(readonly democracy: Democracy) {}
    configure(consumer: MiddlewareConsumer) {
      if (process.env.IN_MODULE) consumer.apply(leaderMiddleware(this.democracy)).forRoutes("orders");
    }
  }`;
const MAIN = "dist/server_nest.js";

Deno.test("the NestJS snippet of docs/guides/http-servers.md", async (t) => {
  await using service = new Service();
  const { dependencies } = JSON.parse(readExample("nestjs/package.json"));
  const packages = Object.entries(dependencies).map((each) => each.join("@"));
  await service.prepare([...packages, ...USUAL.packages, "typescript", "@types/node"]);
  service.write("tsconfig.json", readExample("nestjs/tsconfig.json"));
  service.add(MODULE, await docBlock("ts", "// server_nest.ts") + OBSERVE);
  service.edit("server_nest.ts", ...LISTEN);
  await service.node("node_modules/typescript/bin/tsc", "--strict");
  service.edit(MAIN, ...GATED);
  service.edit(MAIN, "app.use(", `app.use(${USUAL.middleware});\n$&`);
  const start = (variables) => service.startPair(["node", MAIN], variables);

  await t.step("forwards, drains, and runs the shutdown hooks", async () => {
    const pair = await start();
    assertUsual(await assertForwards(service, pair));
    await assertDrains(service, pair);
    await service.logged("shut down", pair.leader);
  });

  await t.step("gives the same results both ways", async () => await assertSameBothWays(service, await start()));

  await t.step("exits although a request hangs", async () => {
    const { leader, follower } = await start({ TIME_LIMIT: "4000" });
    const hanging = service.order(follower, "slow");
    await service.logged("slow", leader);
    service.open("close");
    Deno.kill(follower.pid, "SIGTERM");
    await assertExits(service, follower);
    assertEquals((await hanging).status, "ECONNRESET");
  });

  await t.step("skips the drain with enableShutdownHooks()", async () => {
    service.edit(MAIN, "app.get(", "app.enableShutdownHooks().get(");
    // The gate would hold up Nest's own close too, so a long delay keeps the port open instead.
    service.edit(MAIN, "drain(democracy, server)", "ungated(democracy, server, { delay: 600_000 })");
    await assertSkipsDrain(service, await start());
  });

  await t.step("fails on a follower with a module's middleware", async () => {
    service.edit(MAIN, 'app.use("/orders", leaderMiddleware(democracy));', "");
    await assertOnlyFollowerFails(service, await start({ IN_MODULE: "true" }), 503);
  });
});
