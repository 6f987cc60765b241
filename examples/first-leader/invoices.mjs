import { setTimeout as sleep } from "node:timers/promises";
import { Democracy } from "@polis/democracy";
import { local } from "@polis/democracy/witness";

const democracy = new Democracy(local("billing")); // the processes of this machine
await democracy.ready; // rejects with the reason if this process cannot start
console.log(`I am here, at ${democracy.source}`);

// Runs each time this process becomes the leader.
await democracy.whileLeading(async ({ token, signal }) => {
  while (!signal.aborted) {
    console.log(`I lead, and send an invoice under token ${token}`);
    await sleep(1000, undefined, { signal }); // throws when the lead ends, which is not a failure
  }
});
