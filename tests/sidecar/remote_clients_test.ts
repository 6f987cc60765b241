/** What the sidecar shows to clients that are not on its machine. */

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { openHttpServer } from "../../src/cli/startup/http_server.ts";
import { clientOf, isLocal } from "../../src/sidecar/client.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { logged } from "../../support/harness/logged.ts";
import { LACKS } from "../../support/harness/system.ts";
import { until } from "../../support/harness/waiting.ts";
import { skipIf } from "../tools.ts";
import { exchange } from "./raw_http.ts";
import { withSidecar } from "./serving.ts";

const from = "10.0.0.8";
const metadata = { zone: "private" };
const LEADS = ["/leader", "/elections", "/elections/mail/leader"];

Deno.test("only loopback is local, except the address of a mesh's inbound requests", () => {
  const local = ["127.0.0.1", "127.3.0.1", "::1", "::ffff:127.0.0.1"];
  const others = ["10.0.0.8", "::ffff:10.0.0.8", "127::1", "::6", "127.0.0.6", "::ffff:127.0.0.6", undefined];
  assertEquals([...local, ...others].filter((address) => isLocal(clientOf(address))), local);
});

Deno.test("another machine is refused the state however it asks, and the first refusal is logged", async () => {
  const { logger, warnings } = logged();
  await withSidecar({ from, member: { logger } }, async ({ get, sidecar }) => {
    const headers = { "x-forwarded-for": "127.0.0.1", forwarded: "for=127.0.0.1" };
    for (const path of ["/state", "/members", "/events", "/State/", "//%6dembers", "/events?a"]) {
      const response = await get(path, { headers });
      assertEquals([response.status, (await get(path, { method: "HEAD" })).status], [403, 403], path);
      assertStringIncludes((await response.json()).error, "--http-hosts");
    }
    assertEquals(sidecar.readers, 0);
    assertEquals(warnings.filter((text) => text.startsWith(`Refused ${from}`)).length, 1);
  });
});

for (const [options, isShown] of [[{ from }, false], [{ from, isShared: true }, true], [{}, true]]) {
  Deno.test(`every client learns who leads, and ${JSON.stringify(options)} gets metadata: ${isShown}`, async () => {
    await withSidecar({ ...options, member: { metadata }, elections: ["mail"] }, async ({ get, sidecar }) => {
      await until("it leads the named election", () => sidecar.election("mail").leading);
      for (const path of [...LEADS, "/", "/healthz", "/metrics"]) {
        const response = await get(path);
        const text = await response.text();
        assertEquals([response.status, text.includes("private")], [200, isShown && LEADS.includes(path)], path);
        if (LEADS.includes(path)) assert(text.includes('"id":"m0"'), text);
      }
    });
  });
}

Deno.test(skipIf(LACKS.loopbackRange, "--http-hosts and --ui open the state"), async () => {
  await withSidecar({}, async ({ democracy }) => {
    const statuses = [];
    for (const values of [{}, { httpHosts: [], ui: false }, { httpHosts: ["10.0.0.7"] }, { ui: true }]) {
      const [address] = await freeAddresses(1);
      const server = await openHttpServer(address);
      try {
        await server.serve({ democracy, cluster: "jobs", timeout: 60_000 }, values);
        statuses.push((await exchange(address, "GET /state HTTP/1.0\r\n\r\n", "127.0.0.6")).status.split(" ")[1]);
      } finally {
        await server.close();
      }
    }
    assertEquals(statuses, ["403", "403", "200", "200"]);
  });
});
