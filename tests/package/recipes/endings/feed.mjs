// The recipe for a long connection.
import assert from "node:assert/strict";
import { once } from "node:events";
import { it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocketServer } from "ws";
import { importRecipe, Lead, outcomeOf, until, withServer } from "./support.mjs";

const { readFeed } = await importRecipe("feed.mjs");

function scene(name, body) {
  const lead = new Lead();
  it(name, () => withServer((server, url) => body(lead, server, url)).finally(() => lead.abort()));
}

/** Sends two messages to each client. */
function feedOn(server) {
  return new WebSocketServer({ server }).on("connection", (socket) => ["a", "b"].forEach((text) => socket.send(text)));
}

scene("it reads again after each close, and disconnects in a hand-over", async (lead, server, url) => {
  const [{ clients }, messages] = [feedOn(server), []];
  readFeed(lead, url, (message) => messages.push(message), 1);
  // Node warns of the eleventh listener on a signal.
  for (let round = 1; round <= 12; round++) {
    for (const socket of clients) round % 2 ? socket.terminate() : socket.close(1001);
    await until(`connection ${round} has been read`, () => messages.length === 2 * round);
  }
  await lead.handOver();
  await until("it has disconnected", () => clients.size === 0);
  assert.deepEqual(messages, [..."ab".repeat(12)]);
});

scene("a hand-over finishes the current message, and begins no other", async (lead, server, url) => {
  const handled = [];
  feedOn(server);
  await outcomeOf(readFeed(lead, url, async (message) => {
    lead.abort();
    handled.push(await sleep(20, message));
  }));
  assert.deepEqual(handled, ["a"]);
  await lead.handOver();
});

scene("a hand-over during the handshake is quiet", async (lead, server, url) => {
  readFeed(lead, url, () => {});
  await once(server, "upgrade");
  await lead.handOver();
});

scene("the work fails if the server refuses", async (lead, server, url) => {
  server.on("upgrade", (_, socket) => socket.end("HTTP/1.1 503 Busy\r\n\r\n"));
  assert.match(String(await outcomeOf(readFeed(lead, url, () => {}))), /503/u);
});

scene("the work fails and disconnects if its handler throws", async (lead, server, url) => {
  const [{ clients }, error] = [feedOn(server), new Error("bad message")];
  assert.equal(await outcomeOf(readFeed(lead, url, () => Promise.reject(error))), error);
  await until("it has disconnected", () => clients.size === 0);
});
