/** The snippets that need no build, through a follower and through a hand-over. */

import { assertEquals } from "@std/assert";
import { PACKAGES, SNIPPETS, startSnippet } from "./middleware.ts";
import { assertDrains, assertForwards } from "./scenes.ts";
import { Service } from "./service.ts";

Deno.test("the snippets of docs/http-servers.md forward and drain", async (t) => {
  await using service = new Service();
  await service.prepare(PACKAGES);
  for (const [name, { cookies = [] }] of Object.entries(SNIPPETS)) {
    await t.step(name, async () => {
      const pair = await startSnippet(service, name);
      assertEquals((await assertForwards(service, pair)).cookies, cookies);
      await assertDrains(service, pair);
    });
  }
});
