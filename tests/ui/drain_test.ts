/** Tests the page while its member drains. */

import { assertEquals, assertMatch } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:http";
import { drain } from "../../src/http/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { collecting } from "../../support/harness/logged.ts";

const SERVERS = {
  "Node middleware": async (handler) => {
    const server = createServer(handler);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return { server, port: server.address().port };
  },
  "a fetch handler": (handler) => {
    const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, handler);
    return { server, port: server.addr.port };
  },
};

for (const [name, serve] of Object.entries(SERVERS)) {
  Deno.test(`as ${name}, the page does not let a viewer hold a drain`, async () => {
    const warnings = [];
    await using fake = new FakeDemocracy({ logger: collecting(warnings, ["warn"]) });
    const { server, port } = await serve(page(fake));
    const stream = (await fetch(`http://127.0.0.1:${port}/?part=changes`)).text();
    await drain(fake, server, { timeLimit: 30_000 });
    assertMatch(await stream, /^event: story\n/u);
    assertEquals(warnings, []);
  });
}

Deno.test("a drain ends only the streams, and only once the ports close, whenever the page was made", async () => {
  await using network = memoryNetwork();
  const [member] = network.cluster(1);
  await network.advance(6000);
  const ask = (handler, part) => handler(new Request(`http://app.example/?part=${part}`));
  const pages = [page(member)];
  const drained = drain(member, { shutdown: () => network.sleep(5000) });
  pages.push(page(member));
  let ended = 0;
  for (const handler of pages) void (await ask(handler, "changes")).text().then(() => ended++);
  await network.advance(2900);
  assertEquals(ended, 0);
  await network.advance(200);
  assertEquals(ended, 2);
  for (const handler of [...pages, page(member)]) {
    const responses = await Promise.all(["changes", "jobs", ""].map((part) => ask(handler, part)));
    assertEquals(responses.map(({ status }) => status), [503, 200, 200]);
  }
  await drained;
});
