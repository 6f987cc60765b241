import { assertEquals } from "@std/assert";
import { sample } from "../../src/core/random.ts";
import { dnsPeers } from "../../src/discovery/dns_peers.ts";
import { PartialAnswers } from "../../src/discovery/partial_answers.ts";
import { quiet } from "../../scripts/harness/members.ts";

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
