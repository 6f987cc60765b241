/** The snippet for four workers on one port, under `node:cluster` and PM2. Its drain runs in real time. */

import { assert, assertEquals } from "@std/assert";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { sleep } from "../../../../support/harness/waiting.ts";
import { assertExits, assertSameBothWays, assertUsual } from "./scenes.ts";
import { LISTEN, MIRROR, MIRROR_IN_EXPRESS, OBSERVE, Service, USUAL } from "./service.ts";

const WORKER = "server_worker.mjs";
const PRIMARY = `// primary.mjs
  import cluster from "node:cluster";
  import { log } from "./orders.mjs";
  cluster.setupPrimary({ exec: "${WORKER}" });
  cluster.on("exit", (_, code) => log("worker exited with " + code));
  for (let i = 0; i < 4; i++) cluster.fork();`;
const PM2 = ["node", "node_modules/pm2/bin/pm2"];

async function startWorkers(service, command, variables) {
  await service.reset();
  const server = await service.serve(command, variables);
  await service.until("four workers have joined", () => service.steps("joined").length === 4);
  return server;
}

/** Posts orders until `isDone`, and returns the responses. */
async function orderUntil(service, server, isDone) {
  const responses = [];
  do {
    responses.push(await service.order(server));
    await sleep(20);
  } while (!isDone());
  return responses;
}

function orderFromAll(service, server) {
  return orderUntil(service, server, () => new Set(service.steps("received quick").map(({ pid }) => pid)).size === 4);
}

/** Asserts that every worker reaches the leader, and that no request fails while `replace` stops that leader. */
async function assertDeploys(service, server, replace) {
  const before = await orderFromAll(service, server);
  const leader = service.steps("elected").at(-1).pid;
  for (const { status, pid } of before) assertEquals([status, pid], [200, leader], service.output);
  for (const response of before) assertUsual(response);
  let isDone = false;
  const [during] = await Promise.all([
    orderUntil(service, server, () => isDone),
    replace(leader).finally(() => isDone = true),
  ]);
  assertEquals(during.filter(({ status }) => status !== 200), [], service.output);
  assert((await service.order(server)).token > before[0].token, "another worker should lead");
}

Deno.test("the worker snippet of docs/guides/http-servers.md", async (t) => {
  await using service = new Service();
  await service.prepare(["express", "pm2", ...USUAL.packages]);
  service.add(PRIMARY);
  const snippet = await docBlock("js", "// server_worker.mjs");
  function writeWorker() {
    service.add(snippet + OBSERVE);
    service.edit(WORKER, ...LISTEN);
    service.edit(WORKER, "express()", `$&.use(${USUAL.middleware})`);
    service.edit(WORKER, '...local("shop")', "$&, timeout: 4000");
  }
  writeWorker();

  await t.step("fails no request when the leader of a node:cluster stops", async () => {
    const server = await startWorkers(service, ["node", "primary.mjs"]);
    await assertDeploys(service, server, (leader) => {
      Deno.kill(leader, "SIGTERM");
      return service.logged("worker exited with 0", server);
    });
  });

  await t.step("fails no request in PM2's reload", async () => {
    const env = { PM2_HOME: service.folder, PM2_DISCRETE_MODE: "true", PM2_DISABLE_VERSION_CHECK: "true" };
    // Without this file, PM2's first run asks its makers for news.
    service.write("touch", "");
    const [, ...args] = (await docBlock("sh", "pm2 start server_worker.mjs")).trim().split(" ");
    // A daemon would leave the process group, and outlive the test.
    const server = await startWorkers(service, [...PM2, ...args, "--no-daemon"], env);
    await assertDeploys(service, server, () => {
      return assertExits(service, { child: service.start([...PM2, "reload", "server_worker"], env) });
    });
  });

  await t.step("gives the same results both ways", async () => {
    for (const change of [MIRROR, MIRROR_IN_EXPRESS]) service.edit(WORKER, ...change);
    await assertSameBothWays(service, await service.startPair(["node", WORKER]));
  });

  const mistakes = {
    "with the shared port as url": ["own.address().port", "process.env.PORT"],
    "without exclusive": [", exclusive: true", ""],
  };
  for (const [name, change] of Object.entries(mistakes)) {
    await t.step(`responds with 503 ${name}`, async () => {
      writeWorker();
      service.edit(WORKER, ...change);
      service.edit(WORKER, "leaderMiddleware(democracy)", "leaderMiddleware(democracy, { hold: 500 })");
      const server = await startWorkers(service, ["node", "primary.mjs"]);
      const responses = await Promise.all(Array.from({ length: 40 }, () => service.order(server)));
      assert(responses.some(({ status }) => status === 503), JSON.stringify(responses));
    });
  }
});
