/** Tests HEAD on the streams, also with a Hono that leaves the body of such an answer unread. */

import { assert, assertEquals } from "@std/assert";
import { createApp } from "../../src/sidecar/mod.ts";
import { importOlder } from "../support/harness/older_packages.ts";
import { withSidecar } from "./serving.ts";

/** An application's lock file may hold this version, which the package's range allows. */
const OLDER_HONO = "hono@4.13.20";

Deno.test("HEAD on a stream holds no reader's slot", async () => {
  const { Hono } = await importOlder(OLDER_HONO);
  await withSidecar({}, async ({ sidecar }) => {
    assert(!(createApp(sidecar) instanceof Hono), "the sidecar should use the pinned Hono");
    for (const app of [createApp(sidecar), new Hono().route("/", createApp(sidecar))]) {
      for (const path of ["/events", "/sse"]) {
        const request = { method: "HEAD", headers: { host: "localhost" } };
        const { status, headers } = await app.request(path, request, { client: "127.0.0.1" });
        assertEquals([status, headers.get("content-type"), sidecar.readers], [200, "text/event-stream", 0]);
      }
    }
  });
});
