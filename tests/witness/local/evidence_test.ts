/** What looks like a proof of an end, and is none. */

import { assertEquals, assertThrows } from "@std/assert";
import files from "node:fs/promises";
import { linuxBootId } from "../../../src/base/boot_id.ts";
import { attach } from "../../../src/witness/local/attach.ts";
import { localEvidence } from "../../../src/witness/local/evidence.ts";
import { closedName, entryName, listEntries, socketName } from "../../../src/witness/proofs/entries.ts";
import { Folder } from "../../../src/witness/proofs/folder.ts";
import { isThisKernel } from "../../../src/witness/proofs/kernel.ts";
import { lock } from "../../../src/witness/proofs/locks.ts";
import { digestOf, thisMachine } from "../../../src/witness/proofs/machine.ts";
import { describeSocket, isOriginal } from "../../../src/witness/proofs/origin.ts";
import { knock } from "../../../src/witness/proofs/proof.ts";
import { listenAt } from "../../../src/witness/proofs/sockets.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { skipIf } from "../../tools.ts";
import { inDirectory } from "./directory.ts";

const PLACE = digestOf("place");
const FREE_PID = 2 ** 30;

Deno.test(
  "a socket that is missing has not refused",
  inDirectory(async (folder) => {
    const evidence = { folder, isWatchable: () => Promise.resolve(true) };
    assertEquals(await knock(evidence, { place: PLACE, pid: FREE_PID, name: "entry" }), "unknown");
  }),
);

Deno.test(
  "the lease of an entry in an unknown format may outlive its member",
  inDirectory(async (folder) => {
    Deno.writeTextFileSync(`${folder}/member.${PLACE}.newer`, "");
    assertEquals((await listEntries(folder)).map(({ isOutlived }) => isOutlived), [true]);
  }),
);

Deno.test(skipIf(LACKS.linux, "a machine with this boot id and another time of boot has another kernel"), () => {
  const second = Number(/^btime (\d+)$/mu.exec(Deno.readTextFileSync("/proc/stat"))[1]);
  assertEquals([second, second + 5].map((each) => isThisKernel(digestOf(`${linuxBootId()} ${each}`))), [true, false]);
});

Deno.test(
  skipIf(LACKS.linux, "a socket is known by its file system, its inode and its birth, and only on a local disk"),
  inDirectory(async (folder) => {
    const [EXT4, NFS] = [0xef53, 0x6969];
    (await listenAt(folder, socketName(PLACE), () => {})).close();
    const { ino, birthtimeMs, ctimeMs } = await files.lstat(`${folder}/${socketName(PLACE)}`, { bigint: true });
    const { statfs } = files;
    using _ = { [Symbol.dispose]: () => files.statfs = statfs };
    const fileOn = async (type) => {
      files.statfs = () => Promise.resolve({ type });
      return (await describeSocket(folder, PLACE))?.file;
    };
    // Other releases compare this digest with their own.
    assertEquals(await fileOn(EXT4), digestOf(`${EXT4} ${ino} ${birthtimeMs || ctimeMs / 1000n}`));
    assertEquals(await fileOn(NFS), undefined);
  }),
);

Deno.test("the same socket on another overlay proves nothing while the first may be mounted", () => {
  const origin = { file: "socket", device: 2n ** 40n };
  assertEquals([origin.device, 1n].map((device) => isOriginal({ ...origin, device, isOnOverlay: true }, origin)), [
    true,
    false,
  ]);
});

Deno.test(
  "a file system that ignores locks is refused",
  inDirectory((folder) => {
    const { prototype, prototype: { tryLockSync } } = Deno.FsFile;
    using _ = { [Symbol.dispose]: () => prototype.tryLockSync = tryLockSync };
    prototype.tryLockSync = () => true;
    assertThrows(() => lock(`${folder}/lock`, true), Error, "does not lock files");
  }),
);

Deno.test("for local(), neither another host's boot is a reboot, nor are two unknown machines one", async () => {
  const isRebooted = (hostName) =>
    localEvidence("", { bootId: "now", hostName: "here" }).isListedAsEnded({ bootId: "then", hostName });
  assertEquals([await isRebooted("here"), await isRebooted("there")], [true, false]);
  const unknown = { bootId: "", hostName: "" };
  assertEquals(await localEvidence("", unknown).isWatchable({ ...unknown, hasSocket: true }), false);
});

Deno.test(
  "a member of local() is not alone if others have come and gone since it listed them",
  inDirectory(async (directory) => {
    const real = new Folder(directory, "test");
    await real.create();
    let count = 0;
    // Before each use of the folder, another member runs and closes.
    const folder = {
      create: () => real.create(),
      get path() {
        const member = { ...thisMachine(), place: digestOf(`${++count}`), pid: FREE_PID, timeout: 20 };
        for (const name of [entryName(member), closedName(member.place)]) {
          Deno.writeTextFileSync(`${real.path}/${name}`, "");
        }
        return real.path;
      },
    };
    const stop = new AbortController();
    let isAlone;
    const onEnds = (ends) => (isAlone = ends.isAlone, stop.abort());
    await attach(folder, { id: PLACE, timeout: 60_000, signal: stop.signal, warn() {}, onEnds }, false);
    assertEquals(isAlone, false);
  }),
);
