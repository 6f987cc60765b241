import { setTimeout as sleep } from "node:timers/promises";
import { Democracy } from "@polis/democracy";
import { options } from "./options.mjs";

const democracy = new Democracy(options);
await democracy.ready;

// Every eligible member must have this work. With several kinds of worker, give each kind a named election instead,
// as in `democracy.election("outbox").whileLeading(...)`. Only the members that name an election can win it.
await democracy.whileLeading(async ({ token, signal }) => {
  while (!signal.aborted) {
    console.log(`Relaying the outbox on ${democracy.id} under token ${token}`);
    await sleep(1000, undefined, { signal });
  }
});
