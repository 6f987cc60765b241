/** Tests a page whose connection stays open while its member sends nothing. */

import { assertEquals } from "@std/assert";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { page as pageOf } from "../../../src/ui/mod.ts";
import { browserTest, openPage } from "./chromium.ts";

browserTest(
  "a page that hears nothing claims no lead and no outage, keeps its layout, and reconnects",
  async (browser) => {
    await using democracy = new FakeDemocracy();
    const handler = pageOf(democracy);
    await democracy.elect();
    democracy.election("orders");
    await democracy.addPeer("b");
    await democracy.elect({ election: "orders" });
    let isDead = true;
    /** The streams that have lost a message, and pass nothing from then on. */
    const dead = new Set<Request>();
    const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      const response = await handler(request);
      const gate = new TransformStream({
        transform(chunk, controller): void {
          if (isDead && request.url.endsWith("changes")) dead.add(request);
          if (!dead.has(request)) controller.enqueue(chunk);
        },
      });
      return new Response(response.body?.pipeThrough(gate), response);
    });
    try {
      const { page } = await openPage(browser, `http://127.0.0.1:${server.addr.port}/`, { width: 1280 });
      const textWith = (verdict: string): Promise<string> =>
        page.locator("main", { has: page.locator("#verdict-title", { hasText: verdict }) }).innerText();
      await page.clock.install();
      await page.reload();
      const reconnect = async (): Promise<void> => {
        isDead = false;
        const closed = page.waitForEvent("requestfailed", (request) => request.url().endsWith("changes"));
        await page.clock.fastForward(30_000);
        await closed;
        await textWith("All is well");
      };
      const layout = (): Promise<unknown> =>
        page.evaluate("[scrollY, document.body.offsetHeight, document.activeElement.id]");
      await textWith("Who leads is unknown");
      await reconnect();
      assertEquals(await page.innerText("#links"), "");
      await page.locator(".lane", { hasText: /^b$/u }).locator(".lane-heard:not([d='M0 0'])").waitFor({
        state: "attached",
      });
      await page.focus("#elections-filter");
      const before = await layout();

      isDead = true;
      const silent = await textWith("Who leads is unknown");
      assertEquals(silent.match(/Nobody leads|self leads|Knows no|Lease|does not answer/u), null);
      assertEquals(await layout(), before);
      const mark = await page.evaluate(`getComputedStyle(document.querySelector(".members"), "::before").content`);
      assertEquals(mark, '"Out of date"');

      await democracy.elect({ election: "orders", id: "b" });
      await reconnect();
      assertEquals(await page.innerText("#elections-shares"), "1 led by b");
      await democracy.lose();
      assertEquals((await textWith("Nobody leads")).match(/^Nobody leads$/gmu)?.length, 1);
    } finally {
      handler.close();
      for (const context of browser.contexts()) await context.close();
      await server.shutdown();
    }
  },
);
