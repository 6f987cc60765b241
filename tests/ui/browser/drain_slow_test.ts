/** Tests a page that stays open while one replica after the other drains. */

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:http";
import { drain } from "../../../src/http/mod.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { page as pageOf } from "../../../src/ui/mod.ts";
import { logged } from "../../../support/harness/logged.ts";
import { browserTest, openPage } from "./chromium.ts";

browserTest("the page moves to the next replica, after a 503 and after a refused connection", async (browser) => {
  const { warnings, logger } = logged(["warn"]);
  await using first = new FakeDemocracy({ id: "first", logger });
  await using second = new FakeDemocracy({ id: "second", logger });
  await using third = new FakeDemocracy({ id: "third", logger });
  let handler = pageOf(first);
  // One address stands for the load balancer.
  const server = createServer((request, response) => handler(request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  const slowRequest = Promise.withResolvers();
  try {
    const { page } = await openPage(browser, `http://127.0.0.1:${port}/`, { width: 1280 });
    const shows = async (member) => {
      await member.elect();
      await page.locator("#detail", { hasText: `as ${member.id} sees it` }).waitFor();
      await page.locator("#verdict-title", { hasText: `${member.id} leads` }).waitFor();
    };
    const isStream = (message) => message.url().includes("part=changes");
    await shows(first);

    const rejected = page.waitForResponse((response) => isStream(response) && response.status() === 503);
    const drained = drain(first, { shutdown: () => slowRequest.promise }, { timeLimit: 60_000 });
    await rejected;
    handler = pageOf(second);
    slowRequest.resolve();
    await drained;
    await shows(second);

    const refused = page.waitForEvent(
      "requestfailed",
      (request) => isStream(request) && request.failure().errorText.includes("CONNECTION_REFUSED"),
    );
    await Promise.all([refused, drain(second, server, { timeLimit: 30_000 })]);
    handler = pageOf(third);
    await once(server.listen(port, "127.0.0.1"), "listening");
    await shows(third);
    assertEquals(warnings, []);
  } finally {
    slowRequest.resolve();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});
