/** The snippets for Next.js, in a standalone build with a `basePath`. */

import { assertEquals } from "@std/assert";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { readExample } from "../../../examples.ts";
import {
  assertExits,
  assertForwards,
  assertHandsOver,
  assertOnlyFollowerFails,
  assertSameBothWays,
  assertSkipsDrain,
} from "./scenes.ts";
import { GATED, ORIGIN, Service } from "./service.ts";

Deno.test("the Next.js snippets of docs/guides/http-servers.md", async (t) => {
  await using service = new Service();
  await service.prepare(["next", "react", "react-dom"]);
  service.write("next.config.mjs", readExample("next/next.config.mjs"));
  service.edit("next.config.mjs", "output:", 'basePath: "/shop", output:');
  const route = await docBlock("js", "// app/orders/route.js");
  service.add(route, await docBlock("js", "// instrumentation.js"), await docBlock("js", "// start.mjs"));
  service.edit("start.mjs", ...GATED);
  const headers = [["set-cookie", "language=en"], ["set-cookie", "theme=dark"], [
    "access-control-allow-origin",
    ORIGIN,
  ]];
  service.edit("app/orders/route.js", "leadOf(order))", `$&, ${JSON.stringify({ headers })}`);
  service.write("app/stripped/route.js", route);
  service.edit("app/stripped/route.js", "new NextRequest(url, { method, headers, body, signal })", "request");
  const mirror = "app/orders/mirror/[[...path]]/route.js";
  service.write(mirror, `${route}export { POST as DELETE, POST as GET, POST as PATCH, POST as PUT };`);
  service.edit(mirror, '{ saveOrder } from "../../orders.mjs"', '{ fetchMirror } from "../../../../mirror.mjs"');
  service.edit(mirror, "Response.json(await saveOrder(await order.json(), leadOf(order)))", "fetchMirror(order)");
  await service.node("node_modules/next/dist/bin/next", "build");
  assertEquals(service.steps(), [], "the build should elect no member");

  const words = (await docBlock("sh", "NEXT_MANUAL_SIG_HANDLE=true PORT")).trim().split(" ");
  const command = words.filter((word) => !word.includes("="));
  const variables = Object.fromEntries(words.filter((word) => word.includes("=")).map((word) => word.split("=")));

  await t.step("forward and drain", async () => {
    service.client = { path: "/shop/orders" };
    const pair = await service.startPair(command, variables);
    const { cookies, origin } = await assertForwards(service, pair);
    assertEquals([cookies, origin], [["language", "theme"], ORIGIN]);
    await assertHandsOver(service, pair);
    service.open("close");
    await assertExits(service, pair.leader);
  });

  await t.step("give the same results both ways", async () => {
    // Next.js encodes a response header that is not ASCII on each replica, and itself redirects a double slash.
    const options = { base: "/shop", except: "^(GET|HEAD|POST) (file|redirect)|a//b" };
    await assertSameBothWays(service, await service.startPair(command, variables), options);
  });

  await t.step("fail on a follower if the URL lacks the basePath", async () => {
    service.client = { path: "/shop/stripped" };
    await assertOnlyFollowerFails(service, await service.startPair(command, variables), 404);
  });

  await t.step("skip the drain without NEXT_MANUAL_SIG_HANDLE", async () => {
    await assertSkipsDrain(service, await service.startPair(command));
  });
});
