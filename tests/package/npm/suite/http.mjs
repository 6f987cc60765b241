// A follower's hop in each supported runtime. tests/http has the other cases.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { onLeader } from "@polis/democracy/http";
import { FakeDemocracy } from "@polis/democracy/testing";

const logger = { debug() {}, info() {}, warn() {}, error() {} };

/** Tests a follower of the member "old", whose server leaves each response to the test. */
function scene(name, hold, body) {
  it(name, async () => {
    const server = createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    const follower = new FakeDemocracy({ logger, patience: 50 });
    const handle = onLeader(follower, assert.fail, { hold });
    try {
      await follower.addPeer("old", { metadata: { url: `http://127.0.0.1:${server.address().port}` } });
      await follower.elect({ id: "old" });
      await body(follower, async (path, init) => {
        const sent = new Request(`http://shop.test${path}`, init);
        const answer = handle(sent);
        const [request, response] = await once(server, "request");
        // Node stops passing an abort on to a request that has been collected.
        return { answer, request, response: Object.assign(response, { sent }) };
      });
    } finally {
      server.close();
      server.closeAllConnections();
      await follower.close();
    }
  });
}

scene("a request reaches the leader, which can answer after it has closed", 600_000, async (follower, send) => {
  const { answer, request, response } = await send("/jobs?a=1", { method: "POST", body: "job" });
  await follower.removePeer("old");
  await sleep(300); // past the follower's next look at the leader
  response.end(`${request.method} ${request.url} ${await text(request)}`);
  assert.equal(await (await answer).text(), "POST /jobs?a=1 job");
});

scene("all requests to a stalled leader get a 502", 50, async (follower, send) => {
  const calls = [];
  while (calls.length < 15) calls.push(await send("/"));
  await follower.elect();
  await follower.updatePeer("old", { eligible: false });
  for (const { answer } of calls) assert.equal((await answer).status, 502);
});

scene("a client can cancel its request", 600_000, async (_, send) => {
  const client = new AbortController();
  const { answer } = await send("/", { signal: client.signal });
  client.abort();
  assert.equal((await answer).status, 502);
});
