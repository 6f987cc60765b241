/** Reads a Lease, and runs a job that makes one request. */

import { runOnce } from "../../src/jobs/mod.ts";
import { kubernetesStore } from "../../src/kubernetes/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { callsOf } from "../../support/harness/calls_of.ts";
import { FakeApiServer } from "./fake/api_server.ts";

await using api = await FakeApiServer.start();
await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, () => new Response());
await using fake = new FakeDemocracy();
const environment = { POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "app" };
const store = callsOf(kubernetesStore({ ...api.options, environment }));
await store.read("key", new AbortController().signal);
await runOnce(fake, "seed", async () => (await fetch(`http://127.0.0.1:${server.addr.port}`)).text(), { store });
