/** It has the default options, so a pause of the machine can fail it. */

import { assertEquals } from "@std/assert";
import { FORMS, installShop, LIMIT, Shop } from "../../scripts/bench/requests/shop.ts";
import { sleep } from "../../support/harness/waiting.ts";

async function order({ address }, id) {
  const request = { method: "POST", headers: { "x-order": `${id} 200`, connection: "close" }, body: "{}" };
  const response = await fetch(`http://${address}`, request);
  return `${response.status} ${await response.text()}`;
}

Deno.test("three replicas that stop together fail no request", async (t) => {
  const folder = await installShop();
  for (const form of FORMS) {
    for (const gap of [0, 5, 100]) {
      await t.step(`${form}, with ${gap} ms between the signals`, async () => {
        await using shop = new Shop({ form, folder, node: "node", hasDrain: true });
        const replicas = [await shop.add(), await shop.add(), await shop.add()];
        await sleep(2000);
        const responses = [];
        // The orders go on until shortly before the ports may close.
        const timer = setInterval(
          () => responses.push(order(replicas[responses.length % 3], responses.length).catch(String)),
          30,
        );
        await sleep(500);
        setTimeout(() => clearInterval(timer), 2700);
        for (const replica of replicas) {
          replica.signal("SIGTERM");
          if (gap > 0) await sleep(gap);
        }
        for (const replica of replicas) assertEquals((await replica.overWithin(LIMIT)).code, 0, replica.stderr);
        assertEquals(await Promise.all(responses), responses.map((_, id) => `200 {"id":"${id}","bytes":2}`));
      });
    }
  }
});
