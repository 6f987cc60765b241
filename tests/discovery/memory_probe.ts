/** Fails if a member keeps the past updates of a discovery that is still running. Needs `--expose-gc`. */

import { assertEquals } from "@std/assert";
import { setImmediate as nextTurn } from "node:timers/promises";
import { followDiscovery } from "../../src/discovery/follow.ts";
import { StaticPeers } from "../../src/discovery/static_peers.ts";
import { WithVoters } from "../../src/discovery/with_voters.ts";
import { heapUsed } from "../../support/harness/heap.ts";

const source = "127.0.0.1:1";
const quietVoters = new StaticPeers(["voter:1"], { resolve: () => Promise.resolve(["127.0.0.1"]) });
const setUps = { alone: (peers) => peers, "beside quiet voters": (peers) => new WithVoters(peers, quietVoters, 1) };

for (const [name, setUp] of Object.entries(setUps)) {
  const updates = [];
  const yielded = Promise.withResolvers();
  const stop = new AbortController();
  const discovery = setUp({
    async *watch() {
      while (updates.length < 20) {
        const update = { peers: [source] };
        updates.push(new WeakRef(update));
        yield update;
        await nextTurn();
      }
      yielded.resolve();
      await new Promise((resolve) => stop.signal.addEventListener("abort", resolve));
    },
  });
  const options = { signal: stop.signal, source, logger: console, clusterSize: 1, onVoters() {} };
  const following = followDiscovery(discovery, options);
  await yielded.promise;
  await nextTurn();
  heapUsed();
  // A suspended function may still hold the first or the latest update in a register.
  assertEquals(updates.slice(5, -5).filter((update) => update.deref() !== undefined).length, 0, name);
  stop.abort();
  await following;
}
