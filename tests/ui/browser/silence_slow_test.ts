/** Tests a page whose connection stays open while its member sends nothing. */

import { assertEquals } from "@std/assert";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { page as pageOf } from "../../../src/ui/mod.ts";
import { browserTest, openPage } from "./chromium.ts";

browserTest("a page that hears nothing claims no lead and no outage, and a real outage shows once", async (browser) => {
  await using democracy = new FakeDemocracy();
  const handler = pageOf(democracy);
  await democracy.elect();
  const thaw = Promise.withResolvers<void>();
  let isFrozen = false;
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const response = await handler(request);
    const gate = new TransformStream({
      async transform(chunk, controller): Promise<void> {
        if (isFrozen) await thaw.promise;
        controller.enqueue(chunk);
      },
    });
    return new Response(response.body?.pipeThrough(gate), response);
  });
  try {
    const { page } = await openPage(browser, `http://127.0.0.1:${server.addr.port}/`, { width: 1280 });
    const textWith = (verdict: string): Promise<string> =>
      page.locator("main", { has: page.locator("#verdict-title", { hasText: verdict }) }).innerText();
    await textWith("All is well");
    isFrozen = true;
    const silent = await textWith("The server does not answer");
    assertEquals(silent.match(/Nobody leads|self leads|Leader|Knows no|lease/u), null);
    thaw.resolve();
    await textWith("All is well");
    await democracy.lose();
    assertEquals((await textWith("Nobody leads")).match(/^Nobody leads$/gmu)?.length, 1);
  } finally {
    thaw.resolve();
    handler.close();
    for (const context of browser.contexts()) await context.close();
    await server.shutdown();
  }
});
