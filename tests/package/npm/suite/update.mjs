// Metadata, update(), the recipe forward(), and a member without `source`.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { it } from "node:test";
import { Democracy, SourceError } from "@polis/democracy";
import { agreedLeader, freeAddresses, until } from "./support.mjs";

const RECIPES = new URL("./node_modules/@polis/democracy/docs/recipes.md", import.meta.url);
const logger = { debug() {}, info() {}, warn() {}, error() {} };
/** A lease that outlasts a busy machine, without the wait of a cold start. */
const STEADY = { interval: 50, timeout: 60_000, quarantine: "until-idle", broadcast: false, logger };

it("update() publishes metadata, rotates the secret, and hands over", async () => {
  const peers = await freeAddresses(2);
  const members = peers.map((source, index) =>
    new Democracy({ ...STEADY, source, peers, secret: "old", eligible: index === 0 })
  );
  try {
    const leader = await until(() => agreedLeader(members), "a leader");
    const other = members.find((member) => member !== leader);
    await other.update({ eligible: true });
    for (const secret of [["old", "new"], ["new", "old"], "new"]) {
      await Promise.all(members.map((member) => member.update({ secret })));
    }
    await leader.update({ metadata: { zone: "west" } });
    await until(() => other.leader()?.metadata?.zone === "west", "the leader's metadata");
    await leader.update({ eligible: false });
    await until(() => agreedLeader(members) === other, "the other member to lead");
  } finally {
    await Promise.all(members.map((member) => member.close()));
  }
});

it("a member finds itself among its peers, or says why it cannot", async () => {
  const peers = await freeAddresses(2);
  const found = new Democracy({ ...STEADY, peers: [peers[0].replace("127.0.0.1", "localhost")] });
  const ambiguous = new Democracy({ ...STEADY, peers });
  try {
    await assert.rejects(ambiguous.ready, SourceError);
    assert.equal(await found.lead(() => found.source), peers[0]);
  } finally {
    await Promise.all([found.close(), ambiguous.close()]);
  }
});

it("the recipe forward() reaches the leader and no other host", async () => {
  const [recipe] = /function forward\(.*?^\}/msu.exec(await readFile(RECIPES, "utf8"));
  const forward = new Function(`return ${recipe}`)();
  const server = createServer(async (request, response) => {
    response.end(`${request.method} ${request.url} ${request.headers["x-hop"]} ${await text(request)}`);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const metadata = { url: `http://127.0.0.1:${server.address().port}` };
  const member = new Democracy({ ...STEADY, source: "127.0.0.1:0", peers: [], metadata, isolation: "none" });
  const send = (path, init) => forward(member, new Request(`http://follower${path}`, init));
  try {
    assert.equal((await send("/")).status, 503, "while nobody leads");
    await member.lead(() => {});
    const post = { method: "POST", body: "job", headers: { "transfer-encoding": "chunked" } };
    assert.equal(await (await send("/jobs?a=1", post)).text(), "POST /jobs?a=1 1 job");
    assert.match(await (await send("//127.0.0.1:2/x")).text(), /^GET \/+127.0.0.1:2\/x/u);
    assert.equal((await send("/", { headers: { "x-hop": "1" } })).status, 503, "a second hop");
    await member.update({ metadata: { url: "http://127.0.0.1:2" } });
    assert.equal((await send("/")).status, 502, "a leader that does not answer");
  } finally {
    server.close();
    server.closeAllConnections();
    await member.close();
  }
});
