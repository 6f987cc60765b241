/** The requests of `examples/operator`, through a relay that counts connections and delays the first. */

import { assert, assertEquals } from "@std/assert";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { TIME_LIMIT } from "../../../examples/operator/controller.mjs";
import { sleep } from "../../../support/harness/waiting.ts";
import { create, HOSTS, setUp, start } from "./operator.ts";
import { planeTest } from "./plane.ts";

/** Well below the 90 s after which the API server closes an idle connection itself. */
const IDLE_WAIT = 30_000;

const program = (tokenFile, freshToken) =>
  `import assert from "node:assert";
  import { writeFileSync } from "node:fs";
  import { list, read, reconcile } from "./upstreams.mjs";
  let ahead = 0;
  globalThis.Date = class extends Date {
    constructor(time = Date.now() + ahead) { super(time); }
  };
  function rotate(token) {
    writeFileSync(${JSON.stringify(tokenFile)}, token);
    ahead += 61_000; // the client reads the file once a minute
  }
  await list();
  for (let n = 0; n < 20; n++) await reconcile(await read("shop"), new AbortController());
  rotate("invalid");
  await assert.rejects(list(), { code: 401 });
  rotate("${freshToken}");
  await list();
  console.log("All requests have ended");
  setInterval(() => {}, 1000); // an exit would close the connections too`;

for (const [name, runtime] of [["Node", ["node"]], ["Deno", [Deno.execPath(), "run", "--quiet", "-A"]]]) {
  planeTest(
    `examples/operator in ${name} awaits a slow list, reuses connections, closes idle ones and rotates its token`,
    async (plane) => {
      await using cleanUp = new AsyncDisposableStack();
      const { project, mount, sample } = await setUp(plane, cleanUp);
      await create(plane.admin, sample);
      let connections = 0;
      let closed = 0;
      const relay = createServer(async (socket) => {
        connections += 1;
        socket.once("close", () => closed += 1);
        if (connections === 1) await sleep(TIME_LIMIT + 1000);
        pipeline(socket, connect(Number(new URL(plane.url).port), "127.0.0.1"), socket, () => {});
      }).listen(0, "127.0.0.1");
      cleanUp.defer(() => relay.close());
      await once(relay, "listening");
      project.edit("kubeconfig", plane.url, `https://127.0.0.1:${relay.address().port}`);
      project.write("main.mjs", program(`${mount.folder}/token`, await plane.admin.token("operator", "app")));
      const pod = start(project, runtime, HOSTS[0]);
      await project.until("the requests end", () => project.output.includes("have ended") || pod.exitCode !== null);
      await project.until("the idle connections close", () => closed === connections, IDLE_WAIT);
      assertEquals(pod.exitCode, null, project.output);
      assert(connections <= 2, `${connections} connections for over 80 requests`); // Node opens one, and Deno two
    },
  );
}
