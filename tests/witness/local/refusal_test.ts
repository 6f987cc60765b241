/** What a proof needs outside Linux. */

import { assert, assertEquals } from "@std/assert";
import { lock, probeLock } from "../../../src/witness/proofs/locks.ts";
import { isRefusalProof } from "../../../src/witness/proofs/refusal.ts";
import { inDirectory } from "./directory.ts";

Deno.test(
  "outside Linux, a pid that is in use spoils a proof, unless the entry is known to be older than its process",
  inDirectory(async (folder) => {
    await Deno.writeTextFile(`${folder}/entry`, "");
    const isProof = (pid, platform) => isRefusalProof(folder, { pid, name: "entry" }, platform);
    const onWindows = () => [2 ** 30, Deno.pid, Deno.ppid].map((pid) => isProof(pid, "win32"));
    assertEquals(onWindows(), [true, false, false]);
    assert(!isProof(Deno.pid, "darwin"), "a member of 0.3.0 may still run in this process");
    Deno.utimeSync(`${folder}/entry`, 1, new Date(performance.timeOrigin - 1000));
    assertEquals(onWindows(), [true, true, false]);
    assert(isProof(Deno.pid, "darwin"), "an earlier run under --watch has ended");
    Deno.utimeSync(`${folder}/entry`, 1, 1);
    assertEquals(onWindows(), [true, true, true]);
    assert(isProof(Deno.ppid, "linux") && !isProof(Deno.ppid, "darwin"));
    await Deno.writeTextFile(`${folder}/entry`, "open");
    assert(!isProof(Deno.ppid, "darwin"), "this process's open files say nothing of another's");
  }),
);

Deno.test(
  "Deno's lock refuses only once it is closed, and a missing one tells nothing",
  inDirectory(async (folder) => {
    const path = `${folder}/lock`;
    const handle = lock(path, true)!;
    assertEquals([probeLock(path), probeLock(path)], ["accepted", "accepted"]);
    handle.close();
    assertEquals([probeLock(path), probeLock(path)], ["refused", "refused"]);
    await Deno.remove(path);
    assertEquals(probeLock(path), "unknown");
  }),
);
