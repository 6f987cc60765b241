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
  it(name, async () => {
    const { error } = console;
    const logged = [];
    console.error = (...parts) => logged.push(parts.join(" "));
    try {
      await withServer((server, url) => body(lead, server, url, logged));
    } finally {
      lead.abort();
      console.error = error;
    }
  });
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

scene("it logs a bad message and reads on, even if the server has closed since", async (lead, server, url, logged) => {
  feedOn(server).on("connection", (socket) => socket.close(1001));
  const handled = [];
  await outcomeOf(readFeed(lead, url, async (message) => {
    await sleep(20);
    if (message === "a") throw new Error("not JSON");
    handled.push(message);
    lead.abort();
  }));
  assert.deepEqual(handled, ["b"]);
  assert.deepEqual(logged, ["Skipped the message a: Error: not JSON"]);
});

scene("a hand-over is quiet if the handler obeys its signal", async (lead, server, url, logged) => {
  feedOn(server);
  let handling;
  readFeed(lead, url, (_, { signal }) => handling = sleep(300_000, undefined, { signal }));
  await until("it handles a message", () => handling !== undefined);
  await lead.handOver();
  assert.deepEqual(logged, []);
});
