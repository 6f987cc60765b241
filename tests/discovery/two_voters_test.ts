import { assertEquals } from "@std/assert";
import { Following } from "../../src/discovery/following.ts";
import { StaticPeers } from "../../src/discovery/static_peers.ts";
import { resolveOptions } from "../../src/options/options.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { collecting } from "../../support/harness/logged.ts";

const [A, B, C] = [1, 2, 3].map((host) => `10.0.0.${host}:7`);
const countIn = (lines) =>
  lines.filter((line) => /two voters cannot fail over.*third voter.*witness/u.test(line)).length;

Deno.test("a list of two voters gets a warning, and a cluster that can fail over gets none", async () => {
  const discovery = {
    async *watch() {
      yield { peers: [A, B] };
    },
  };
  const cases = [
    [1, () => ({ peers: [A, B] })],
    [1, () => ({ peers: [B] })],
    [1, () => ({ peers: [A, B, C], voters: [A, B] })],
    [0, () => ({ peers: [A], clusterSize: 1 })],
    [0, () => ({ peers: [A, B, C] })],
    [0, () => ({ peers: [A, B], clusterSize: 3 })],
    [0, () => ({ peers: [A, B], quorum: "none" })],
    [0, (network) => ({ peers: [A, B], witness: network.witness() })],
    [0, () => ({ peers: discovery, clusterSize: 2 })],
  ];
  for (const [expected, optionsOn] of cases) {
    await using network = memoryNetwork();
    const lines = [];
    network.join({ source: A, ...optionsOn(network), logger: collecting(lines, ["warn"]) });
    await network.advance(100);
    assertEquals(countIn(lines), expected, String(optionsOn));
  }
});

Deno.test("host names are counted once they have resolved, and a new address does not repeat the warning", async () => {
  for (const [expected, peers] of [[1, ["own:7", "moving:7"]], [0, ["own:7"]]]) {
    const lines = [];
    let lookUps = 0;
    const resolve = (host) => Promise.resolve([host === "own" ? "10.0.0.1" : `10.0.0.${2 + lookUps++ % 2}`]);
    const { promise, resolve: finish } = Promise.withResolvers();
    let resolved = 0;
    const following = new Following(new StaticPeers(peers, { resolve, refresh: 1 }), {
      logger: collecting(lines, ["warn"]),
      settings: resolveOptions({ source: A, peers }).settings,
      onVoters: ({ unresolved }) => unresolved === undefined && ++resolved === peers.length && finish(),
    });
    following.begin(A);
    await promise;
    following.stop();
    assertEquals(countIn(lines), expected, String(peers));
  }
});
