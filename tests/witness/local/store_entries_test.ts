/** What members of Postgres and Redis learn from each other's entries, and when those are removed. */

import { assert, assertEquals } from "@std/assert";
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, utimesSync } from "node:fs";
import { dirname } from "node:path";
import { mustRun } from "../../../support/base/process.ts";
import { until } from "../../../support/harness/waiting.ts";
import type { Ends } from "../../../src/core/input.ts";
import type { Attachment } from "../../../src/contracts/attachment.ts";
import { traitsOf } from "../../../src/contracts/store_traits.ts";
import type { Witness } from "../../../src/contracts/witness.ts";
import { formatRecord } from "../../../src/wire/record_text.ts";
import { localWitness } from "../../../src/witness/local.ts";
import { closedName, listEntries, originName } from "../../../src/witness/proofs/entries.ts";
import { Folder } from "../../../src/witness/proofs/folder.ts";
import { digestOf } from "../../../src/witness/proofs/machine.ts";
import { isOnLocalMount, mountsIn } from "../../../src/witness/proofs/mounts.ts";
import { knock } from "../../../src/witness/proofs/proof.ts";
import { Registration, thisMember } from "../../../src/witness/proofs/registration.ts";
import { attachNearby, type Presence, STORES_SECTION } from "../../../src/witness/proofs/store_attach.ts";
import { storeEvidence } from "../../../src/witness/proofs/store_evidence.ts";
import { pruneFolders } from "../../../src/witness/proofs/store_upkeep.ts";
import { StoreConnection } from "../../../src/witness/connection/store_connection.ts";
import { withProofs } from "../../../src/witness/proofs/with_proofs.ts";
import { inDirectory } from "./directory.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { skipIf } from "../../tools.ts";

const NOTHING: Ends = { ended: [], gone: [], isAlone: false };
const [PRODUCTION, STAGING] = [digestOf("production"), digestOf("staging")];

/** An attachment that keeps what it is told. */
interface Told extends Attachment {
  readonly ends: Ends[];
  readonly provable: true[];
  end(): void;
}

class Machine {
  readonly directory: string;
  readonly folder: Folder;
  readonly #members: Told[] = [];

  constructor(directory: string) {
    this.directory = directory;
    this.folder = new Folder(directory, "test", STORES_SECTION);
  }

  attachment(): Told {
    const stop = new AbortController();
    const ends: Ends[] = [];
    const provable: true[] = [];
    this.#members.push({
      key: "test",
      id: randomBytes(8).toString("hex"),
      timeout: 1000,
      signal: stop.signal,
      warn: (message) => assert(false, message),
      onEnds: (each) => void ends.push(each),
      onProvable: () => void provable.push(true),
      ends,
      provable,
      end: () => stop.abort(),
    });
    return this.#members.at(-1)!;
  }

  async join({ directory = this.directory, isOutlived = false } = {}): Promise<Told & Presence> {
    const attachment = this.attachment();
    return { ...attachment, ...(await attachNearby(attachment, { directory, isOutlived }))! };
  }

  /** Leaves what a kill leaves. */
  async killed({ folder = this.folder, isOutlived = false } = {}): Promise<string> {
    const attachment = this.attachment();
    const registration = new Registration(folder, thisMember(attachment, isOutlived));
    await registration.register();
    registration.close();
    Deno.removeSync(`${folder.path}/${closedName(attachment.id)}`);
    return attachment.id;
  }

  async places(): Promise<string[]> {
    return (await listEntries(this.folder.path)).map(({ place }) => place);
  }

  close(): void {
    for (const { end } of this.#members) end();
  }
}

function machineTest(name: string, body: (machine: Machine) => Promise<void>): void {
  const fn = inDirectory(async (directory) => {
    const machine = new Machine(`${directory}/state`);
    await body(machine).finally(() => machine.close());
  });
  // A member prunes in the background.
  Deno.test({ ...skipIf(LACKS.linux, name), fn, sanitizeOps: false, sanitizeResources: false });
}

function recordOf(lineage: string, place: string): string {
  const voters = [{ address: "127.0.0.1:1", boot: lineage, place }];
  const sets = [{ number: 1, timeout: 1000, outage: 15_000, voters }];
  const record = { lineage, version: 1, notice: false, floor: 0, outage: 15_000, sets, ended: [] };
  return formatRecord({ record, key: undefined });
}

machineTest("a store's member learns of earlier and later ends, and is never alone", async (machine) => {
  const gone = await machine.killed();
  const first = await machine.join();
  assertEquals([first.ends, first.provable], [[{ ...NOTHING, gone: [gone] }], [true]]);
  const second = await machine.join({ isOutlived: true });
  second.end();
  await until("the end is reported", () => first.ends.length > 1);
  assertEquals(first.ends.slice(1), [{ ...NOTHING, ended: [second.id] }]);
});

machineTest("a store's member does not count for local() of the same name", async (machine) => {
  await machine.join();
  const member = machine.attachment();
  await traitsOf(localWitness({ directory: machine.directory, isOutlived: false })).attach!(member);
  assertEquals(member.ends, [{ ...NOTHING, isAlone: true }]);
});

machineTest("a copied directory proves nothing, also in the original's place and for local()", async (machine) => {
  const { directory } = machine;
  const attachLocally = traitsOf(localWitness({ directory, isOutlived: false })).attach!;
  await attachLocally(machine.attachment());
  await machine.join();
  (await machine.join()).end();
  await mustRun("cp", ["-a", directory, `${directory}-copy`]);
  assertEquals((await machine.join({ directory: `${directory}-copy` })).ends, [NOTHING]);
  Deno.renameSync(directory, `${directory}-original`);
  Deno.renameSync(`${directory}-copy`, directory);
  assertEquals((await machine.join()).ends, [NOTHING]);
  const newcomer = machine.attachment();
  await attachLocally(newcomer);
  assertEquals(newcomer.ends, [NOTHING]);
});

machineTest("a copy that takes the folder's place just before the connection proves nothing", async (machine) => {
  const { path } = machine.folder;
  const registration = new Registration(machine.folder, thisMember(machine.attachment(), false));
  await registration.register();
  await mustRun("cp", ["-a", path, `${path}-copy`]);
  const evidence = storeEvidence(machine.folder);
  const isWatchable: typeof evidence.isWatchable = async (entry) => {
    const answer = await evidence.isWatchable(entry);
    if (existsSync(`${path}-copy`)) {
      Deno.renameSync(path, `${path}-original`);
      Deno.renameSync(`${path}-copy`, path);
    }
    return answer;
  };
  const [entry] = await listEntries(path);
  assertEquals(await knock({ ...evidence, isWatchable }, entry!).finally(() => registration.close()), "unknown");
});

machineTest("another kernel, device or file proves nothing, even with this host name and a close", async (machine) => {
  const { path } = machine.folder;
  for (const change of [{ kernel: STAGING }, { device: 1n }, { file: STAGING }, undefined]) {
    const place = await machine.killed();
    const { origin } = (await listEntries(path)).find((entry) => entry.place === place)!;
    Deno.removeSync(`${path}/${originName(place, origin!)}`);
    if (change !== undefined) Deno.writeTextFileSync(`${path}/${originName(place, { ...origin!, ...change })}`, "");
    Deno.writeTextFileSync(`${path}/${closedName(place)}`, "");
  }
  assertEquals((await machine.join()).ends, [NOTHING]);
});

machineTest("a directory that others can write to, or that is a file, costs only the proofs", async (machine) => {
  await machine.killed();
  const [entry] = await listEntries(machine.folder.path);
  Deno.chmodSync(machine.directory, 0o777);
  assertEquals(await knock(storeEvidence(machine.folder), entry!), "unwatchable");
  for (const directory of [machine.directory, "/dev/null/state", `${machine.folder.path}/${entry!.name}`]) {
    const member = machine.attachment();
    const store = withProofs({ read: () => Promise.reject(), swap: () => Promise.reject() }, { directory }, false);
    assertEquals([await traitsOf(store).attach!(member), member.ends], [undefined, []]);
  }
});

machineTest("a crash loop leaves few entries, and keeps those of its voters and of another store", async (machine) => {
  const other = await machine.join();
  await other.onRecord(recordOf(PRODUCTION, other.id));
  other.end();
  let voter: string | undefined;
  for (let run = 0; run < 30; run++) {
    const member = await machine.join();
    await member.onRecord(run % 2 === 0 ? recordOf(STAGING, voter ??= member.id) : "no record");
    member.end();
  }
  const places = await machine.places();
  assert(places.includes(other.id) && places.includes(voter!));
  assert(places.length <= 20, `${places.length} entries`);
  assert(readdirSync(machine.folder.path).every((name) => places.some((place) => name.includes(place))));
});

machineTest("entries of records that are gone do not pile up", async (machine) => {
  for (let run = 0; run < 70; run++) {
    Deno.writeTextFileSync(`${machine.folder.path}/${await machine.killed()}.lineage.${digestOf(`${run}`)}`, "");
  }
  const member = await machine.join();
  await member.onRecord(recordOf(STAGING, member.id));
  assertEquals((await machine.places()).length, 65);
});

machineTest("running members keep their entries although their ends cannot be proved", async (machine) => {
  const running = [];
  for (let count = 0; count < 12; count++) running.push(await machine.join());
  for (const name of readdirSync(machine.folder.path)) {
    if (name.includes(".origin.")) Deno.removeSync(`${machine.folder.path}/${name}`);
  }
  const member = await machine.join();
  await member.onRecord(recordOf(STAGING, member.id));
  assertEquals((await machine.places()).length, running.length + 1);
});

machineTest("a member takes the record from its own calls, and adds none", async (machine) => {
  const member = machine.attachment();
  const calls: string[] = [];
  const link: Witness = {
    read: (key) => (calls.push(key), Promise.resolve(recordOf(PRODUCTION, member.id))),
    swap: (key) => (calls.push(key), Promise.resolve(true)),
  };
  const store = new StoreConnection({ kind: "redis" }, () => ({ open: () => link }));
  const isMarked = (lineage: string): boolean => existsSync(`${machine.folder.path}/${member.id}.lineage.${lineage}`);
  await traitsOf(withProofs(store, { directory: machine.directory }, false)).attach!(member);
  await store.read("test", member.signal);
  await until("it is marked", () => isMarked(PRODUCTION));
  await store.swap("test", undefined, recordOf(STAGING, member.id), member.signal);
  await until("it is marked anew", () => isMarked(STAGING) && !isMarked(PRODUCTION));
  assertEquals(calls, ["test", "test"]);
});

machineTest("the oldest of many folders are removed, unless a member runs there", async (machine) => {
  const running = await machine.join();
  await running.onRecord("no record");
  const unused = new Folder(machine.directory, "unused", STORES_SECTION);
  await machine.killed({ folder: unused });
  const parent = dirname(unused.path);
  for (const path of [unused.path, machine.folder.path]) utimesSync(path, 1, 1);
  for (let index = 0; index < 128; index++) Deno.mkdirSync(`${parent}/test-${digestOf(`${index}`)}`);
  await pruneFolders(parent);
  assertEquals([existsSync(unused.path), await machine.places()], [false, [running.id]]);
  Deno.mkdirSync(unused.path);
  utimesSync(unused.path, 1, 1);
  await machine.join();
  await until("a start removes it too", () => !existsSync(unused.path));
});

Deno.test(skipIf(LACKS.linux, "a path on a server's file system is known without touching it"), () => {
  const mounts = mountsIn([
    "20 1 254:1 / / rw,relatime shared:1 - ext4 /dev/vda1 rw",
    "21 20 0:300 / /home rw - nfs4 files:/home rw",
    "22 21 0:41 / /home/my\\040disk rw shared:2 master:3 - btrfs /dev/vdb rw",
    "23 20 0:42 / /mnt rw - tmpfs tmpfs rw",
    "24 23 0:43 / /mnt rw - fuse.sshfs host: rw",
  ].join("\n"));
  const paths = ["/var/lib", "/homely", "/home/my disk/state", "/home", "/home/ada", "/mnt/state"];
  assertEquals(paths.map((path) => isOnLocalMount(path, mounts)), [true, true, true, false, false, false]);
  assertEquals(mounts.slice(0, 2).map(({ device }) => device), [0xfe01n, 0x10002cn]);
});
