import { setTimeout as sleep } from "node:timers/promises";
import { Democracy } from "@polis/democracy";
import { options } from "./options.mjs";

const democracy = new Democracy(options);
await democracy.ready;

// With several kinds of worker, give each kind a named election: `democracy.election("outbox").whileLeading(...)`.
await democracy.whileLeading(async ({ token, signal }) => {
  while (!signal.aborted) {
    console.log(`Relaying the outbox on ${democracy.id} under token ${token}`);
    for (const message of await unsentMessages()) {
      if (signal.aborted) return;
      // One bad message must not end the lead: see "When the work throws" in docs/start/leading.md.
      await send(message).catch((error) => console.error(`Cannot send ${message}:`, error));
    }
    await sleep(1000, undefined, { signal });
  }
});

// These two stand for your own code.
async function unsentMessages() {
  await sleep(50);
  return ["order-1", "order-2"];
}

async function send(message) {
  await sleep(50);
  console.log(`Sent ${message}`);
}
