/** What members of `local()` learn from each other's entries, and when those are removed. */

import { assert, assertEquals } from "@std/assert";
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import type { Socket } from "node:net";
import { sleep, until } from "../../../support/harness/waiting.ts";
import type { Ends } from "../../../src/core/input.ts";
import { traitsOf } from "../../../src/contracts/store_traits.ts";
import { localWitness } from "../../../src/witness/local.ts";
import { entryName, listEntries, type Member, socketName } from "../../../src/witness/proofs/entries.ts";
import { Folder } from "../../../src/witness/proofs/folder.ts";
import { digestOf, thisMachine } from "../../../src/witness/proofs/machine.ts";
import { listenAt } from "../../../src/witness/proofs/sockets.ts";
import { inDirectory } from "./directory.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { skipIf } from "../../tools.ts";

const NOT_ALONE: Ends = { ended: [], gone: [], isAlone: false };
const ELSEWHERE = digestOf("elsewhere");
const FREE_PID = 2 ** 30;

/** A member that has attached, or a file that stands for another process's. */
interface Joined {
  readonly place: string;
  readonly ends: Ends[];
  end(): void;
}

class LocalEntries {
  readonly folder: Folder;
  readonly #directory: string;
  readonly #ends: (() => void)[] = [];

  constructor(directory: string) {
    this.#directory = directory;
    this.folder = new Folder(directory, "test");
  }

  async join({ isOutlived = false, timeout = 600_000 } = {}): Promise<Joined> {
    const [stop, place, ends] = [new AbortController(), randomBytes(8).toString("hex"), [] as Ends[]];
    this.#ends.push(() => stop.abort());
    const attach = traitsOf(localWitness({ directory: this.#directory, isOutlived })).attach!;
    await attach({
      key: "test",
      id: place,
      timeout,
      signal: stop.signal,
      warn() {},
      onEnds: (each) => ends.push(each),
    });
    return { place, ends, end: () => stop.abort() };
  }

  /** Makes an entry. Its `end` leaves only a socket that refuses, as a kill does. */
  async plant(facts: Partial<Member> = {}, accept = (_socket: Socket): void => {}): Promise<Joined> {
    const place = randomBytes(8).toString("hex");
    const sockets: Socket[] = [];
    await this.folder.create();
    const server = await listenAt(this.folder.path, socketName(place), (socket) => {
      sockets.push(socket);
      accept(socket);
    });
    const member = { place, pid: FREE_PID, timeout: 20, isOutlived: false, ...thisMachine(), ...facts };
    Deno.writeTextFileSync(`${this.folder.path}/${entryName(member)}`, "");
    const end = (): void => {
      server.close();
      for (const socket of sockets) socket.destroy();
    };
    this.#ends.push(end);
    return { place, ends: [], end };
  }

  async killed(facts: Partial<Member> = {}, { hasSocket = true } = {}): Promise<string> {
    const { place, end } = await this.plant(facts);
    end();
    if (!hasSocket) Deno.removeSync(`${this.folder.path}/${socketName(place)}`);
    return place;
  }

  async record(text: string): Promise<void> {
    const [witness, { signal }] = [
      localWitness({ directory: this.#directory, isOutlived: false }),
      new AbortController(),
    ];
    assert(await witness.swap("test", await witness.read("test", signal), text, signal));
  }

  has(place: string): boolean {
    return readdirSync(this.folder.path).some((name) => name.includes(place));
  }

  close(): void {
    for (const end of this.#ends) end();
  }
}

function clusterTest(name: string, body: (cluster: LocalEntries) => Promise<void>, lack = LACKS.unixSockets): void {
  Deno.test(
    skipIf(lack, name),
    inDirectory(async (directory) => {
      const cluster = new LocalEntries(directory);
      await body(cluster).finally(() => cluster.close());
    }),
  );
}

clusterTest("a member is alone only if all others are gone, and learns of a newcomer's end", async (cluster) => {
  const gone = await cluster.killed();
  const first = await cluster.join();
  const second = await cluster.join();
  assertEquals([first.ends, second.ends], [[{ ended: [], gone: [gone], isAlone: true }], [NOT_ALONE]]);
  second.end();
  await until("the end is reported", () => first.ends.length > 1);
  assertEquals(first.ends.slice(1), [{ ...NOT_ALONE, gone: [second.place] }]);
});

clusterTest("of members that start together, at most one is alone", async (cluster) => {
  for (let round = 0; round < 10; round++) {
    const members = await Promise.all([1, 2, 3].map(() => cluster.join()));
    assert(members.filter(({ ends }) => ends[0]!.isAlone).length <= 1);
    for (const { end } of members) end();
  }
});

clusterTest("an outlived member keeps others from being alone until its timeout after the proof", async (cluster) => {
  const [long, short] = [await cluster.killed({ isOutlived: true, timeout: 900_000 }), await cluster.killed()];
  const first = await cluster.join({ isOutlived: true, timeout: 10 });
  assertEquals(first.ends, [{ ended: [long], gone: [short], isAlone: false }]);
  const later = await cluster.plant({ isOutlived: true });
  later.end();
  await until("a shorter one is removed", () => !cluster.has(later.place));
  assert(cluster.has(long));
});

clusterTest("only a refusal on this kernel, or a reboot, is a proof", async (cluster) => {
  const proved = [
    await cluster.killed({ hostName: ELSEWHERE }),
    await cluster.killed({ bootId: "" }),
    await cluster.killed({ bootId: ELSEWHERE }),
    await cluster.killed({ bootId: ELSEWHERE }, { hasSocket: false }),
  ];
  await cluster.killed({ bootId: ELSEWHERE, hostName: ELSEWHERE });
  await cluster.killed({ bootId: "", hostName: "" });
  await cluster.killed({}, { hasSocket: false });
  await cluster.killed({ bootId: "" }, { hasSocket: false });
  const { ends } = await cluster.join();
  assertEquals(ends.map((each) => ({ ...each, gone: each.gone.toSorted() })), [{ ...NOT_ALONE, gone: proved.sort() }]);
}, LACKS.linux);

clusterTest("an entry of an unknown format keeps a member from being alone", async (cluster) => {
  await cluster.folder.create();
  Deno.writeTextFileSync(`${cluster.folder.path}/member.${ELSEWHERE}.newer`, "");
  assertEquals((await cluster.join()).ends, [NOT_ALONE]);
});

Deno.test(
  skipIf(LACKS.unixSockets, "a long directory gives proofs with all of Deno's permissions too"),
  inDirectory(async (directory) => {
    const cluster = new LocalEntries(`${directory}/${"long".repeat(50)}`);
    const [gone, alive] = [await cluster.killed(), await cluster.plant()];
    const { ends } = await cluster.join().finally(() => cluster.close());
    assertEquals(ends[0], { ...NOT_ALONE, gone: [gone] }, `${alive.place} should not be among them`);
  }),
);

clusterTest("a closed connection is no proof", async (cluster) => {
  let connections = 0;
  const other = await cluster.plant({}, (socket) => void (++connections < 6 && socket.destroy()));
  const { ends } = await cluster.join();
  await until("it has connected again and again", () => connections >= 6);
  assertEquals(ends, [NOT_ALONE]);
  other.end();
  await until("the end is reported", () => ends.length > 1);
});

clusterTest("an entry stays while the record names it", async (cluster) => {
  const [voter, other] = [await cluster.killed(), await cluster.plant()];
  await cluster.record(`{"place":"${voter}"}`);
  await cluster.join({ timeout: 10 });
  other.end();
  await until("the other is removed", () => !cluster.has(other.place));
  assert(cluster.has(voter));
  await cluster.record("{}");
  await until("the voter is removed", () => !cluster.has(voter));
});

clusterTest("entries do not pile up, however briefly members run", async (cluster) => {
  for (const isOutlived of [false, true]) {
    for (let run = 0; run < 20; run++) (await cluster.join({ isOutlived })).end();
    assertEquals(readdirSync(cluster.folder.path).length, 4);
  }
});

clusterTest("entries that prove nothing do not pile up, and still keep a member from being alone", async (cluster) => {
  for (let run = 0; run < 70; run++) await cluster.killed({ bootId: "", hostName: "" });
  (await cluster.join()).end();
  assertEquals((await listEntries(cluster.folder.path)).length, 2);
  assertEquals((await cluster.join()).ends[0]!.isAlone, false);
});

clusterTest("a socket without an entry is removed once it is old and refuses", async (cluster) => {
  const [dead, young, alive] = [await cluster.killed(), await cluster.killed(), (await cluster.plant()).place];
  const { path } = cluster.folder;
  for (const { name } of await listEntries(path)) Deno.removeSync(`${path}/${name}`);
  await new Deno.Command("touch", { args: ["-t", "200001010000", socketName(dead), socketName(alive)], cwd: path })
    .output();
  await cluster.join();
  assertEquals([dead, young, alive].map((place) => cluster.has(place)), [false, true, true]);
});

clusterTest("connections are bounded, and still reach the record's members and in turn all others", async (cluster) => {
  const open = new Set<Socket>();
  const count = (socket: Socket): void => void open.add(socket.once("close", () => open.delete(socket)));
  const others: Joined[] = [];
  for (let index = 0; index < 80; index++) others.push(await cluster.plant({}, count));
  await cluster.record(others.slice(-5).map(({ place }) => place).join());
  const idle = await cluster.join();
  await until("64 and the record's five are held", () => open.size === 69);
  await sleep(50);
  assertEquals(open.size, 69);
  for (const { end } of others.slice(-5)) end();
  await until("those five are reported", () => idle.ends.length === 6);
  idle.end();

  const { ends } = await cluster.join({ timeout: 10 });
  for (const { end } of others.slice(0, 10)) end();
  await until("ten more are reported", () =>
    others.slice(0, 10).every(({ place }) => {
      return ends.some(({ gone }) => gone.includes(place));
    }), 30_000);
});

clusterTest("a member registers again after its folder was deleted", async (cluster) => {
  const { place } = await cluster.join({ timeout: 10 });
  Deno.renameSync(cluster.folder.path, `${cluster.folder.path}-deleted`);
  const isBack = (): boolean => readdirSync(cluster.folder.path).some((name) => name.startsWith(`member.${place}`));
  await until("it is back", () => existsSync(cluster.folder.path) && isBack());
  assertEquals((await cluster.join()).ends, [NOT_ALONE]);
});
