import { assertEquals, assertStringIncludes } from "@std/assert";
import { pageRoutes } from "../../src/cli/startup/page_routes.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { CHRONICLE_LIMITS } from "../../src/ui/limits.ts";
import { Hono } from "hono";

function serve(democracy) {
  const app = new Hono();
  const page = pageRoutes(democracy);
  page.mount(app);
  app.all("*", () => new Response("other"));
  return {
    ask: (path, client = "10.0.0.7", init = undefined) => app.request(path, init, { client }),
    [Symbol.dispose]: page.stop,
  };
}

Deno.test("a command's page has its own path, and no buttons", async () => {
  await using democracy = new FakeDemocracy();
  using server = serve(democracy);
  const answer = async (...args) => {
    const response = await server.ask(...args);
    return [response.status, (await response.text()).slice(0, 15)];
  };
  assertEquals((await server.ask("/ui")).headers.get("location"), "ui/");
  assertEquals(await answer("/ui/"), [200, "<!doctype html>"]);
  assertStringIncludes((await server.ask("/ui/?part=start.js")).headers.get("content-type"), "javascript");
  assertEquals(await answer("/ui/?part=jobs&find=a"), [200, '{"cluster":"dem']);
  assertEquals((await answer("/ui/?part=command&deed=pause&job=a"))[0], 403);
  assertEquals((await answer("/ui/?part=nothing"))[0], 404);
  assertEquals((await answer("/ui/changes"))[0], 404);
  assertEquals(await answer("/"), [200, "other"]);
});

Deno.test("one client cannot take all streams of a command's page", async () => {
  await using democracy = new FakeDemocracy();
  using server = serve(democracy);
  const statusOf = async (client) => (await server.ask("/ui/?part=changes", client)).status;
  for (let count = 0; count < CHRONICLE_LIMITS.readersPerClient; count++) assertEquals(await statusOf("10.0.0.7"), 200);
  assertEquals([await statusOf("10.0.0.7"), await statusOf("10.0.0.8")], [503, 200]);
});
