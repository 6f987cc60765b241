import { assert, assertRejects } from "@std/assert";
import { inspect } from "node:util";
import { Democracy } from "../../mod.ts";
import { describeFailure } from "../../src/contracts/store_calls.ts";
import { fence } from "../../src/fence/mod.ts";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { kubernetes } from "../../src/kubernetes/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { attach } from "../../src/view/mod.ts";

const URLS = [
  "postgres://app:hunter2@127.0.0.1:5432/app",
  "redis://:hunter,2 hunter@127.0.0.1",
  `mysql://app:${"hunter".repeat(300)}@127.0.0.1/app`,
  "postgres://127.0.0.1/app?password=hunter2",
];
const ALONE = { source: "127.0.0.1:0", peers: [] };
const POD = { POD_NAME: "a", POD_IP: "127.0.0.1", POD_NAMESPACE: "a", DEMOCRACY_SERVICE: "a", CLUSTER_SIZE: "3" };

const assertMasked = (text) => assert(!text.includes("hunter"), text);

Deno.test("no error shows the password of a store's URL in the wrong place", async () => {
  await using fake = new FakeDemocracy();
  const server = "https://127.0.0.1:1";
  const slips = [
    (url) => new Democracy(url),
    ...["source", "peers", "voters", "witness", "fencing", "state", "workerUrl", "timeout", "metadata"]
      .map((name) => (url) => new Democracy({ ...ALONE, [name]: url })),
    (url) => new Democracy({ ...ALONE, peers: [url] }),
    (url) => kubernetes({ server, environment: { ...POD, DEMOCRACY_SECRET_FILE: url } }),
    (url) => kubernetes({ server, environment: POD, clusterSize: url }),
    (url) => schedule(fake, "a", "0 3 * * *", () => {}, url),
    (url) => fence(url, { token: 1 }),
    (url) => jobAdmin(url),
    (url) => attach({ url }),
  ];
  for (const url of URLS) {
    for (const slip of slips) assertMasked(inspect(await assertRejects(async () => await slip(url))));
    assertMasked(describeFailure(new Error(`Cannot connect: ${url}`)));
  }
});
