import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import fs from "node:fs";
import { StateError } from "../../mod.ts";
import { resolveOptions } from "../../src/options/options.ts";
import { StateFile } from "../../src/worker/state_file.ts";
import { LACKS } from "../../support/harness/system.ts";
import { NEXT, OWNER, STATE, test } from "./state_files.ts";

test("the next process finds the last complete write", (path) => {
  const file = new StateFile(path, OWNER);
  assertEquals(file.saved, undefined, "the state in a new file");
  file.save(STATE);
  Deno.writeTextFileSync(`${path}.tmp`, "half of the next wri");
  assertEquals(new StateFile(path, NEXT).saved, STATE, "the state after a crash during a write");
});

test("a symbolic link is written through, so a link that is made anew finds the latest votes", (path) => {
  const link = `${path}-link`;
  for (const term of [7, 8]) {
    Deno.symlinkSync("state", link, { type: "file" });
    new StateFile(link, OWNER).save({ ...STATE, term });
    Deno.removeSync(link);
    assertEquals(new StateFile(path, NEXT).saved?.term, term, "the term in the link's target");
  }
}, LACKS.symlinks);

test("a changed vote is refused", (path) => {
  new StateFile(path, OWNER).save(STATE);
  Deno.writeTextFileSync(path, Deno.readTextFileSync(path).replace('"term":7', '"term":6'));
  assertThrows(() => new StateFile(path, NEXT), StateError, "damaged");
});

test("a save syncs the new file before its rename, and the rename afterwards", (path) => {
  const file = new StateFile(path, OWNER);
  const { fsyncSync } = fs;
  const synced = [];
  using _ = { [Symbol.dispose]: () => fs.fsyncSync = fsyncSync };
  fs.fsyncSync = (descriptor) =>
    synced.push([fs.fstatSync(descriptor).isFile() ? "file" : "folder", fs.existsSync(`${path}.tmp`)]);
  file.save(STATE);
  assertEquals(synced, [["file", true], [Deno.build.os === "windows" ? "file" : "folder", false]]);
});

test("the file of another member or cluster, and a missing directory, are refused", (path) => {
  new StateFile(path, OWNER);
  for (const other of [{ ...NEXT, member: "m2" }, { ...NEXT, cluster: "bank" }]) {
    assertThrows(() => new StateFile(path, other), StateError, 'belongs to member "m1" of cluster "shop"');
  }
  assertThrows(() => new StateFile(`${path}-missing/state`, OWNER), StateError, "a directory that exists");
});

test("a process at another address takes the term but not the votes, and the first can write no more", (path) => {
  const first = new StateFile(path, OWNER);
  first.save(STATE);
  const second = new StateFile(path, { ...NEXT, address: "127.0.0.1:7002" });
  assertEquals(second.saved, { ...STATE, electorate: "" }, "the state at another address");
  assertThrows(() => first.save(STATE), StateError, "another process has written it");
});

/** Makes the next `times` calls of a function fail with `code`, after `spared` calls that succeed. */
function failing(name: "renameSync" | "fsyncSync", code: string, times: number, spared = 0): Disposable {
  const real = fs[name];
  let calls = 0;
  Reflect.set(fs, name, (...args: unknown[]) => {
    if (++calls > spared && calls <= spared + times) throw Object.assign(new Error(`${code}: refused`), { code });
    return Reflect.apply(real, fs, args);
  });
  return { [Symbol.dispose]: () => void Reflect.set(fs, name, real) };
}

test("a rename that is refused for a moment is repeated, and a lasting refusal is reported", (path) => {
  for (const code of ["EPERM", "EBUSY", "EACCES"]) {
    const file = ((): StateFile => {
      using _atStart = failing("renameSync", code, 3);
      return new StateFile(path, OWNER);
    })();
    using _later = failing("renameSync", code, 3);
    assertEquals(file.save(STATE), undefined, code);
  }
  const file = new StateFile(path, OWNER);
  using _ = failing("renameSync", "EBUSY", Infinity);
  assertMatch(file.save(STATE) ?? "", /EBUSY/u);
  assertThrows(() => new StateFile(path, NEXT), StateError, "EBUSY");
});

test("a write that fails after its rename is not taken for that of another process", (path) => {
  const file = new StateFile(path, OWNER);
  using _ = failing("fsyncSync", "EIO", 2, 1);
  for (const term of [8, 9]) assertMatch(file.save({ ...STATE, term }) ?? "", /EIO/u);
  assertEquals(file.save(STATE), undefined);
});

Deno.test("state file: the option needs a path and a quorum", () => {
  const options = { source: OWNER.address, peers: [OWNER.address] };
  assertThrows(() => resolveOptions({ ...options, state: "" }), TypeError, "the path of a file");
  assertThrows(() => resolveOptions({ ...options, state: "votes", quorum: "none" }), RangeError, "no votes to keep");
});
