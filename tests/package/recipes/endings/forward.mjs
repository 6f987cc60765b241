// When the recipe `forward` waits, and when it gives up. tests/package/npm checks what it sends.
import assert from "node:assert/strict";
import { it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { FakeDemocracy } from "@polis/democracy/testing";
import { importRecipe, outcomeOf, until, withServer } from "./support.mjs";

const { forward } = await importRecipe("forward.mjs");
const GRACE = 20;
const outlastGrace = () => sleep(5 * GRACE);

/** Tests a follower of the member "old", whose server leaves each response to the test. */
function scene(name, body) {
  it(name, () =>
    withServer(async (server, url) => {
      const [follower, held] = [new FakeDemocracy(), []];
      server.on("request", (_, response) => held.push(response));
      await follower.addPeer("old", { metadata: { url } });
      await follower.elect({ id: "old" });
      await body(follower, async ({ grace = GRACE, signal } = {}) => {
        const request = new Request(url, { signal });
        const answer = forward(follower, request, grace);
        await until("the request has arrived", () => held.length > 0);
        // Node stops passing an abort on to a request that has been collected.
        return { answer, response: Object.assign(held.pop(), { request }) };
      });
    }));
}

const FAULTS = {
  frozen: (follower) => follower.removePeer("old"),
  stalled: (follower) => follower.updatePeer("old", { eligible: false }),
};

for (const [name, fail] of Object.entries(FAULTS)) {
  scene(`all requests to a ${name} leader get a 502`, async (follower, send) => {
    const calls = [];
    while (calls.length < 15) calls.push(await send());
    await follower.elect();
    await fail(follower);
    for (const { answer } of calls) assert.equal((await outcomeOf(answer)).status, 502);
  });
}

scene("a slow answer arrives, also after a hand-over, and ends the watch", async (follower, send) => {
  const { answer, response } = await send();
  await outlastGrace();
  await follower.elect();
  await outlastGrace();
  response.end("done");
  assert.equal(await (await answer).text(), "done");
  follower.leader = () => assert.fail("the watch should have ended");
  await outlastGrace();
});

scene("a leader that has closed can answer within the grace", async (follower, send) => {
  const { answer, response } = await send({ grace: 600_000 });
  await follower.removePeer("old");
  await outlastGrace();
  response.end("done");
  assert.equal(await (await answer).text(), "done");
});

scene("a stream outlasts the grace", async (follower, send) => {
  const { answer, response } = await send();
  response.write("first ");
  await outcomeOf(answer);
  await follower.removePeer("old");
  await outlastGrace();
  response.end("last");
  assert.equal(await (await answer).text(), "first last");
});

scene("a client can cancel its request", async (_, send) => {
  const client = new AbortController();
  const { answer } = await send({ signal: client.signal });
  client.abort();
  assert.equal((await outcomeOf(answer)).status, 502);
});
