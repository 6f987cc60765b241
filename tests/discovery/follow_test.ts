import { assertEquals } from "@std/assert";
import { atOnce } from "../../support/harness/at_once.ts";
import { collecting } from "../../support/harness/logged.ts";
import type { Discovery, DiscoveryContext, DiscoveryUpdate } from "../../src/discovery/discovery.ts";
import { followDiscovery, type Voters } from "../../src/discovery/follow.ts";
import { StaticPeers } from "../../src/discovery/static_peers.ts";

interface Outcome {
  readonly voters: Voters[];
  readonly errors: string[];
  /** Every reported value of the stale flag, which marks the last update as possibly out of date. */
  readonly stale: boolean[];
}

/** Follows the discovery until it ends or `until` returns true. */
async function follow(discovery: Discovery, until: (voters: Voters) => boolean = () => false): Promise<Outcome> {
  const controller = new AbortController();
  const outcome: Outcome = { voters: [], errors: [], stale: [] };
  await followDiscovery(discovery, {
    signal: controller.signal,
    source: "10.0.0.7:1",
    logger: collecting(outcome.errors, ["error"]),
    clusterSize: 3,
    retry: 1,
    onStale: (isStale) => outcome.stale.push(isStale),
    onVoters: (voters) => {
      outcome.voters.push(voters);
      if (until(voters)) controller.abort();
    },
  });
  return outcome;
}

function saying(...updates: unknown[]): Discovery {
  return {
    async *watch() {
      for (const update of updates) yield update as DiscoveryUpdate;
    },
  };
}

Deno.test("updates are handed on in canonical form, with the cluster size of the options unless they have one", async () => {
  const { voters, errors } = await follow(saying(
    { peers: ["10.0.0.8:1", "[::FFFF:10.0.0.8]:1", "[FD00::8]:1"] },
    { peers: [], clusterSize: 5 },
  ));
  assertEquals(voters, [
    { addresses: ["10.0.0.8:1", "[fd00::8]:1"], clusterSize: 3 },
    { addresses: [], clusterSize: 5 },
  ]);
  assertEquals(errors, []);
});

Deno.test("a static list arrives through it", async () => {
  const { voters } = await follow(new StaticPeers(["10.0.0.8:1"]));
  assertEquals(voters, [{ addresses: ["10.0.0.8:1"], clusterSize: 2 }]);
});

Deno.test("invalid input is logged and skipped", async () => {
  const { voters, errors } = await follow(saying(
    { peers: "10.0.0.8:1" },
    { peers: ["10.0.0.8:1", "web-1:1", 5, null, "10.0.0.9:0"] },
    { peers: [], clusterSize: 0 },
    { peers: [], clusterSize: Infinity },
    { peers: [], clusterSize: "3" },
    { peers: Array.from({ length: 1025 }, (_, index) => `10.0.${index >> 8}.${index & 255}:1`) },
  ));
  assertEquals(voters, [{ addresses: ["10.0.0.8:1"], clusterSize: 3 }]);
  const size = '"clusterSize" must be a whole number from 1 to 1025';
  assertEquals(errors, [
    'Ignoring an update from discovery: "peers" must be an array, got "10.0.0.8:1"',
    'Ignoring a peer from discovery: it must be an IP address and a port, got "web-1:1"',
    "Ignoring a peer from discovery: it must be an IP address and a port, got 5",
    "Ignoring a peer from discovery: it must be an IP address and a port, got null",
    'Ignoring a peer from discovery: it must be an IP address and a port, got "10.0.0.9:0"',
    `Ignoring an update from discovery: ${size}, got 0`,
    `Ignoring an update from discovery: ${size}, got Infinity`,
    `Ignoring an update from discovery: ${size}, got "3"`,
    "Ignoring an update from discovery: it must have at most 1024 peers, got 1025",
  ]);
});

Deno.test("voters are forwarded in canonical form, with or without the member's own address", async () => {
  const peers = ["10.0.0.8:1", "10.0.0.9:1"];
  const { voters, errors } = await follow(saying(
    { peers, voters: ["[::FFFF:10.0.0.8]:1", "10.0.0.8:1"], clusterSize: 1 },
    { peers, voters: ["10.0.0.7:1", "10.0.0.9:1"] },
    { peers, voters: undefined },
  ));
  assertEquals(voters, [
    { addresses: peers, voters: ["10.0.0.8:1"], clusterSize: 1 },
    { addresses: peers, voters: ["10.0.0.7:1", "10.0.0.9:1"], clusterSize: 3 },
    { addresses: peers, clusterSize: 3 },
  ]);
  assertEquals(errors, []);
});

Deno.test("an update with invalid voters is logged and skipped", async () => {
  const peers = ["10.0.0.8:1"];
  const { voters, errors } = await follow(saying(
    { peers, voters: "10.0.0.8:1" },
    { peers, voters: null },
    { peers, voters: ["10.0.0.9:1"] },
    { peers, voters: ["10.0.0.8:1", "web-1:1", 5] },
  ));
  assertEquals(voters, [{ addresses: peers, voters: peers, clusterSize: 3 }]);
  assertEquals(errors, [
    'Ignoring an update from discovery: "voters" must be an array, got "10.0.0.8:1"',
    'Ignoring an update from discovery: "voters" must be an array, got null',
    'Ignoring an update from discovery: "voters" must be among "peers", got "10.0.0.9:1"',
    'Ignoring a voter from discovery: it must be an IP address and a port, got "web-1:1"',
    "Ignoring a voter from discovery: it must be an IP address and a port, got 5",
  ]);
});

Deno.test("a discovery that throws is started again", async () => {
  let starts = 0;
  const discovery: Discovery = {
    async *watch(): AsyncGenerator<DiscoveryUpdate> {
      starts++;
      if (starts === 1) throw new Error("no such host");
      yield { peers: [`10.0.0.${starts}:1`] };
      if (starts === 2) throw new Error("gone");
    },
  };
  const { voters, errors, stale } = await follow(discovery);
  assertEquals(voters.map(({ addresses }) => addresses), [["10.0.0.2:1"], ["10.0.0.3:1"]]);
  assertEquals(stale, [true, false, true, false], "the last update should count as stale until the next one");
  assertEquals(errors, ["Cannot discover peers: trying again, with the peers known so far"]);
});

Deno.test("a discovery that yields nothing valid is restarted", async () => {
  let starts = 0;
  const discovery: Discovery = {
    watch(context: DiscoveryContext) {
      starts++;
      if (starts === 1) throw new Error("not even an iterable");
      return saying(starts === 2 ? null : { peers: ["10.0.0.8:1"] }).watch(context);
    },
  };
  const { voters, errors } = await follow(discovery);
  assertEquals([voters.length, errors.length], [1, 1]);
});

Deno.test("a discovery that ignores the signal is abandoned", async () => {
  const deaf: Discovery = {
    async *watch() {
      yield { peers: ["10.0.0.8:1"] };
      await new Promise(() => {});
    },
  };
  const { voters } = await atOnce(follow(deaf, () => true));
  assertEquals(voters.length, 1);
});

Deno.test("a discovery is stopped when its consumer stops", async () => {
  const ended = Promise.withResolvers<void>();
  const endless: Discovery = {
    async *watch() {
      try {
        while (true) yield { peers: ["10.0.0.8:1"] };
      } finally {
        ended.resolve();
      }
    },
  };
  const { voters } = await follow(endless, () => true);
  await ended.promise;
  assertEquals(voters.length, 1);
});

Deno.test("a wrong peer in each update, and a failure after each, are logged once", async () => {
  let updates = 0;
  const { errors } = await follow({
    async *watch() {
      yield { peers: ["web:1"] };
      throw new Error("refused");
    },
  }, () => ++updates === 5);
  assertEquals(errors.map((text) => text.split(":")[0]), ["Ignoring a peer from discovery", "Cannot discover peers"]);
});
