import { assertEquals } from "@std/assert";
import { sample } from "../../src/core/util/random.ts";
import { dnsPeers } from "../../src/discovery/dns_peers.ts";
import { followDiscovery } from "../../src/discovery/follow.ts";
import { PartialAnswers } from "../../src/discovery/partial_answers.ts";
import { quiet } from "../../support/harness/members.ts";

function fleet(size: number): string[] {
  return Array.from({ length: size }, (_, index) => `10.0.${index >> 8}.${index & 255}:7`);
}

/** Returns the number of replies after which `address` is no longer listed. */
function repliesUntilGone(answers: PartialAnswers, address: string, reply: () => string[]): number {
  let replies = 1;
  while (answers.take(reply()).includes(address) && replies < 10_000) replies++;
  return replies;
}

Deno.test("partial answers: no live address is dropped from random parts of the list, cached or not", () => {
  const random = { word: 1 };
  for (
    const [size, part, repeats] of [[9, 8, 1], [16, 8, 1], [100, 8, 1], [3, 1, 1], [16, 8, 12], [16, 8, 75]] as const
  ) {
    const all = fleet(size);
    const answers = new PartialAnswers(() => true);
    const seen = new Set<string>();
    for (let draws = 0; draws < 3000 / repeats; draws++) {
      const reply = sample(random, [...all], part);
      for (const address of reply) seen.add(address);
      for (let count = 0; count < repeats; count++) {
        assertEquals(answers.take(reply).length, seen.size, `${part} of ${size}, each reply ${repeats} times`);
      }
    }
  }
});

Deno.test("partial answers: a removed address goes after the stated number of replies, or once it is silent", () => {
  const random = { word: 1 };
  const [removed = "", ...rest] = fleet(16);
  const cases: [string, known: number, isAlive: boolean, reply: () => string[], replies: number][] = [
    ["8 of 16", 16, true, () => sample(random, [...rest], 8), 40],
    ["2 of 3", 3, true, () => rest.slice(0, 2), 30],
    ["replaced by another", 3, true, () => rest.slice(0, 3), 127],
    ["silent", 16, false, () => rest.slice(0, 8), 1],
  ];
  for (const [what, known, isAlive, reply, replies] of cases) {
    const answers = new PartialAnswers((address) => isAlive || address !== removed);
    answers.take(fleet(known));
    assertEquals(repliesUntilGone(answers, removed, reply), replies, what);
  }
});

Deno.test("partial answers: dnsPeers keeps the member itself and the peers that answer", async () => {
  const replies = [["10.0.0.1", "10.0.0.2", "10.0.0.3"], ["10.0.0.4"]];
  const resolver = { addresses: () => Promise.resolve(replies.shift() ?? []), services: () => Promise.resolve([]) };
  const isAlive = (address: string): boolean => address === "10.0.0.2:7";
  const context = { signal: new AbortController().signal, source: "10.0.0.1:7", logger: quiet, isAlive };
  for await (const { peers } of dnsPeers({ host: "app", port: 7, refresh: 10, resolver }).watch(context)) {
    if (replies.length > 0) continue;
    assertEquals(peers, ["10.0.0.1:7", "10.0.0.2:7", "10.0.0.4:7"]);
    break;
  }
});

Deno.test("partial answers: running members that were replaced go at once, unless the reply may be capped", () => {
  const cases = [
    // The cluster's size, the part of the fleet in the second reply, and the length of the list then.
    [3, [2, 5], 3],
    [3, [3, 5], 2],
    [3, [1, 3], 3],
    [8, [5, 13], 8],
    [12, [7, 19], 12],
    [16, [9, 17], 17],
    [3, [1, 9], 9],
  ] as const;
  for (const [size, [from, to], length] of cases) {
    const answers = new PartialAnswers(() => true, size);
    answers.take(fleet(size));
    assertEquals(answers.take(fleet(to).slice(from)).length, length, `${from} to ${to} after ${size}`);
  }
});

Deno.test("partial answers: a member tells dnsPeers its cluster size", async () => {
  const replies = [["10.0.0.1", "10.0.0.2", "10.0.0.3"], ["10.0.0.3", "10.0.0.4", "10.0.0.5"]];
  const resolver = { addresses: () => Promise.resolve(replies.shift() ?? []), services: () => Promise.resolve([]) };
  const stop = new AbortController();
  let listed;
  await followDiscovery(dnsPeers({ host: "app", port: 7, refresh: 10, resolver }), {
    signal: stop.signal,
    source: "10.0.0.1:7",
    logger: quiet,
    isAlive: () => true,
    clusterSize: 3,
    onVoters({ addresses }) {
      listed = addresses;
      if (replies.length === 0) stop.abort();
    },
  });
  assertEquals(listed, ["10.0.0.3:7", "10.0.0.4:7", "10.0.0.5:7"]);
});
