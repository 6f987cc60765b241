import { assertEquals } from "@std/assert";
import { trespasses } from "../../scripts/tidy/ownership.ts";

const STATE = `
export class Queue { #n = 0; turn() { this.#step(); } #step() { this.#n++; } peek() { return this.#n; } }
export interface Peer { alive: boolean; weight: number; tags: Set<string>; list: number[]; note?: string }
export interface Membership {
  peers: Map<string, Peer>; voters: { items: readonly Peer[] }; lists: Map<string, number[]>;
  queue: Queue; health: number;
}
export function untag(tags: Set<string>) { tags.clear(); }`;

const WRITES = [
  "membership.health = 1;",
  "membership.health += 1;",
  "membership.health++;",
  "peer.alive ||= true;",
  "delete peer.note;",
  `peer["alive"] = true;`,
  "peer.list[0] = 1;",
  "peer.list.length = 0;",
  "peer.list.push(1);",
  "membership.queue.turn();",
  `membership.peers.delete("a");`,
  "const { peers } = membership; peers.clear();",
  "const { peers: all } = membership; all.clear();",
  "function f({ peers }: Membership) { peers.clear(); }",
  `const tags = peer.tags; tags.add("a");`,
  "(peer.alive ? [1] : peer.list).pop();",
  `membership.peers.get("a")!.weight = 9;`,
  `membership.lists.get("a")?.push(9);`,
  "for (const each of membership.voters.items) each.weight = 9;",
  "for (const [, list] of membership.lists) list.pop();",
  "membership.peers.forEach((each) => each.weight = 9);",
  "[...membership.peers.values()][0]!.weight = 9;",
  "Object.assign(peer, { weight: 9 });",
  `Reflect.set(peer, "weight", 9);`,
  "[peer.weight] = [9];",
  "({ a: peer.weight } = { a: 9 });",
  "(peer as any).weight = 9;",
  "function wipe(set: Set<string>) { set.clear(); } wipe(peer.tags);",
  "function empty<T>(items: T[]) { items.pop(); } empty(peer.list);",
  "function weigh(any: { weight: number }) { any.weight = 9; } weigh(peer);",
  "function tagsOf(): Set<string> { return peer.tags; } tagsOf().clear();",
  "const { tags } = peer; const own: { tags: Set<string> } = { tags }; own.tags.clear();",
];

const READS = [
  "let { health } = membership; health += 1;",
  `membership.peers.get("a");`,
  "membership.queue.peek();",
  "[...peer.list].sort(); peer.list.filter(Boolean).sort(); new Set(peer.tags).clear();",
  "const own = new Set<Peer>(); own.add(peer);",
  "const own: { peer?: Peer } = {}; own.peer = peer;",
  "Object.assign({}, peer);",
  "function count(set: ReadonlySet<string>) { return set.size; } count(peer.tags);",
  "untag(peer.tags);",
];

/** The statements that tidy refuses in a file at `path`. */
function refused(path: string): (string | undefined)[] {
  const statements = [...WRITES, ...READS];
  const head = `import { type Membership, type Peer, untag } from "/src/core/membership/state.ts"; ` +
    "declare const membership: Membership, peer: Peer;";
  return trespasses([
    { path: "src/core/membership/state.ts", text: STATE },
    { path, text: head + statements.map((statement) => `{ ${statement} }`).join("\n") },
  ]).map(({ line }) => statements[line - 1]);
}

Deno.test("tidy: a part may read the other part's state, but not write it", () => {
  assertEquals(refused("src/core/election/a.ts"), WRITES);
});

Deno.test("tidy: the top of the core may not write a part's state", () => {
  assertEquals(refused("src/core/top.ts"), WRITES);
});

Deno.test("tidy: a part may write its own state", () => {
  assertEquals(refused("src/core/membership/a.ts"), []);
});

Deno.test("tidy: policy may not get around the read-only view of the context", () => {
  const context = `import type { ArrayView, View } from "./util/access.ts";
    export interface Writable { now: number; config: { drift: number }; ends: Set<string> }
    export declare const context: View<Writable> & { effects: ArrayView<number, 1> };`;
  const statements = [
    `import { context, type Writable } from "../context.ts"; context.effects.push(1);`,
    "Object.assign(context.config, { drift: -1 });",
    "const alias: Writable = context; alias.now = 0;",
    "const effects: number[] = context.effects; effects.push(2);",
    "function wipe(set: Set<string>) { set.clear(); } wipe(context.ends);",
    "type Mutable<T> = { -readonly [K in keyof T]: T[K] }; ((_: Mutable<{ drift: number }>) => {})(context.config);",
  ];
  const access = "src/core/util/access.ts";
  const found = trespasses([
    { path: access, text: Deno.readTextFileSync(new URL(`../../${access}`, import.meta.url)) },
    { path: "src/core/context.ts", text: context },
    { path: "src/core/election/a.ts", text: statements.join("\n") },
  ]);
  assertEquals(found.map(({ line }) => statements[line - 1]), statements.slice(1));
});
