/** Runs the programs of docs/guides/http.md as two replicas of one service, with the packed package. */

import { assertEquals } from "@std/assert";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { capture, LOOPBACK_ONLY } from "../../../support/base/process.ts";
import { freePort } from "../../../support/harness/servers.ts";
import { oldest } from "../../../support/base/versions.ts";
import { inFullRun } from "../../../support/base/full_run.ts";
import { Project } from "./project.ts";

const DENO = [Deno.execPath(), "run", "--quiet", "-A"];
const COMMANDS = { Express: ["node", "orders_express.mjs"], Deno: [...DENO, "orders_deno.mjs"] };

/** The order "slow" begins a hand-over, and goes on working. */
const ORDERS = `// orders.mjs
  import { setTimeout as sleep } from "node:timers/promises";
  import { democracy } from "./democracy.mjs";
  const name = process.env.REPLICA;
  democracy.on("elected", () => console.log(name, "leads")).on("added", () => console.log(name, "has a peer"));
  democracy.on("leader", (leader) => leader && leader.id !== democracy.id && democracy.update({ eligible: true }));
  export async function saveOrder({ kind }, { token, signal }) {
    if (kind === "failing") throw new Error("No stock");
    if (kind === "unprintable") return { id: 1n };
    if (kind === "slow") {
      democracy.update({ eligible: false });
      console.log(name, "resigns");
      await sleep(300, undefined, { signal });
    }
    return { name, token };
  }`;

async function writePrograms(project) {
  project.add(
    ORDERS,
    await docBlock("js", "// democracy.mjs"),
    await docBlock("js", "// orders_deno.mjs"),
    await docBlock("js", "// orders_express.mjs"),
  );
  project.edit(
    "democracy.mjs",
    '{ kubernetes } from "@polis/democracy/kubernetes"',
    '{ local } from "@polis/democracy/witness"',
  );
  project.edit("democracy.mjs", "...kubernetes()", '...local("shop"), timeout: 4000, patience: 60_000');
  project.edit("democracy.mjs", "8080", "${process.env.PORT}");
  project.edit("orders_deno.mjs", "8080", 'Number(process.env.PORT), hostname: "127.0.0.1"');
  project.edit("orders_express.mjs", "8080", 'process.env.PORT, "127.0.0.1"');
}

Deno.test("the manual's servers pass requests to the leader", async (t) => {
  await using project = new Project();
  await project.install([
    "express",
    "hono",
    "@hono/node-server",
    ...inFullRun(`oldest-adapter@npm:${oldest("@hono/node-server")}`),
  ]);
  await writePrograms(project);
  const ports = { Express: await freePort(), Deno: await freePort() };
  const printed = (text) => project.until(text, () => project.output.includes(text));
  const start = (name) => project.start(COMMANDS[name], { REPLICA: name, POD_IP: "127.0.0.1", PORT: `${ports[name]}` });
  async function order(name, kind, body = JSON.stringify({ kind })) {
    const headers = { "content-type": "application/json", connection: "close" };
    const answer = await fetch(`http://127.0.0.1:${ports[name]}/orders`, { method: "POST", headers, body });
    const text = await answer.text();
    return answer.ok ? JSON.parse(text) : answer.status;
  }

  start("Express");
  await printed("Express leads");
  start("Deno");
  await printed("Express has a peer");
  await printed("Deno has a peer");
  for (const [leader, follower] of [["Express", "Deno"], ["Deno", "Express"]]) {
    await t.step(`${leader} keeps the lead after a failure, and finishes slow work in a hand-over`, async () => {
      const first = await order(follower, "quick");
      assertEquals(first.name, leader, project.output);
      for (const name of [leader, follower]) {
        assertEquals(await order(name, "failing"), 500);
        assertEquals(await order(name, "unprintable"), 500);
        assertEquals(await order(name, "malformed", "{"), leader === "Express" ? 400 : 500);
      }
      const slow = order(follower, "slow");
      await printed(`${leader} resigns`);
      assertEquals((await order(leader, "quick")).name, follower, project.output);
      assertEquals(await slow, first);
    });
  }
  await project.reset();

  project.write("adapter.mjs", await Deno.readTextFile(new URL("http_adapter.mjs", import.meta.url)));
  for (const adapter of ["@hono/node-server", ...inFullRun("oldest-adapter")]) {
    await t.step(`a follower behind ${adapter}`, async () => {
      for (const [program, ...args] of [["node"], DENO]) {
        const { code, stderr } = await capture(program, [...args, "adapter.mjs", adapter], {
          cwd: project.folder,
          env: LOOPBACK_ONLY,
        });
        assertEquals(code, 0, stderr);
      }
    });
  }
});
