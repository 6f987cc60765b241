/** The record of `local()`, its directory and its options. */

import { assert, assertEquals, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { execFileSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { Democracy, WitnessError } from "../../../mod.ts";
import { checkWitness } from "../../../src/testing/mod.ts";
import { local, type LocalOptions } from "../../../src/witness/local.ts";
import { Folder } from "../../../src/witness/proofs/folder.ts";
import { inDirectory } from "./directory.ts";
import { quiet } from "../../../support/harness/members.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { skipIf } from "../../tools.ts";

const { signal } = new AbortController();
/** Another user may be unable to enter `TMPDIR`. */
const SHARED_TEMP = "/tmp";

function namesUnder(path: string): string[] {
  return readdirSync(path, { recursive: true, encoding: "utf8" });
}

async function assertRefused(directory: string, why: string): Promise<void> {
  const options = local("test", { directory });
  await using democracy = new Democracy({ ...options, logger: quiet });
  await assertRejects(() => democracy.ready, WitnessError, why);
  await assertRejects(() => options.witness.read("test", signal), WitnessError, why);
  await assertRejects(() => options.witness.swap("test", undefined, "text", signal), WitnessError, why);
}

Deno.test(
  "two clients of one directory keep the contract",
  inDirectory(async (directory) => {
    await checkWitness(local("one", { directory }).witness, { second: local("two", { directory }).witness });
  }),
);

Deno.test(
  "a read creates nothing",
  inDirectory(async (home) => {
    for (const directory of [home, `${home}/missing`]) {
      assertEquals(await local("test", { directory }).witness.read("test", signal), undefined);
    }
    assertEquals(namesUnder(home), []);
  }),
);

Deno.test(
  "every key has a folder of its own inside the directory",
  inDirectory(async (home) => {
    const { witness } = local("test", { directory: `${home}/state` });
    const keys = ["../x", "..", ".", "/x", "a/b", "a-b", "A-B", "a\\b", "CON", "é", "e\u0301", "é".repeat(64), " "];
    for (const key of keys) assert(await witness.swap(key, undefined, key, signal));
    for (const key of keys) assertEquals(await witness.read(key, signal), key);
    assertEquals(readdirSync(home), ["state"]);
    assertEquals(new Set(readdirSync(`${home}/state`).map((name) => name.toLowerCase())).size, keys.length);
  }),
);

Deno.test(
  skipIf(LACKS.unixFiles, "one result serves several members, and their files are private"),
  inDirectory(async (home) => {
    const options = { ...local("test", { directory: `${home}/a/b` }), signals: [], logger: quiet };
    await using one = new Democracy(options);
    await one.lead(() => {});
    await using other = new Democracy({ ...options, cluster: "other" });
    await other.lead(() => {});
    assertEquals(readdirSync(`${home}/a/b`).length, 2);
    for (const name of namesUnder(home)) {
      const status = statSync(`${home}/${name}`, { throwIfNoEntry: false });
      if (status !== undefined) assertEquals(status.mode & 0o777, status.isDirectory() ? 0o700 : 0o600, name);
    }
  }),
);

Deno.test(
  skipIf(LACKS.unixFiles, "a directory or folder that others can write to is refused"),
  inDirectory(async (directory) => {
    for (const mode of [0o770, 0o702, 0o1777]) {
      Deno.chmodSync(directory, mode);
      await assertRefused(directory, `other users can write to it (mode ${mode.toString(8)})`);
    }
    await assertRefused(directory, "fsGroupChangePolicy: OnRootMismatch");
    assertEquals(namesUnder(directory), []);
    Deno.chmodSync(directory, 0o755);
    const folder = new Folder(directory, "test");
    await folder.create();
    Deno.chmodSync(folder.path, 0o777);
    await assertRefused(directory, "other users can write to it");
    assertEquals(namesUnder(folder.path), []);
  }),
);

Deno.test(
  skipIf(Deno.uid() !== 0 && "only root can give one away", "another user's directory is refused"),
  inDirectory(async (directory) => {
    Deno.chownSync(directory, 12345, null);
    await assertRefused(
      directory,
      'user 12345 owns it, and this is user 0. If programs other than local() use that path, set "directory"',
    );
  }),
);

/** Creates the default folder in a process with this user and home, and returns the error's message, if any. */
async function createAs(user, HOME) {
  const program = `
    import process from "node:process";
    import { explained, Folder } from "${import.meta.resolve("../../../src/witness/proofs/folder.ts")}";
    process.seteuid(${user});
    await explained(() => new Folder(undefined, "test").create()).catch(({ message }) => console.log(message));
    process.seteuid(0);`;
  const env = { HOME, DENO_DIR: `${HOME}/../cache` };
  const command = new Deno.Command(Deno.execPath(), { args: ["eval", "--no-config", program], env, stderr: "inherit" });
  const { success, stdout } = await command.output();
  assert(success);
  return new TextDecoder().decode(stdout);
}

for (const [existing, taken] of [["", ".local"], [".local/state", ".local/state/democracy"]]) {
  Deno.test(
    skipIf(Deno.uid() !== 0 && "only root can change its user", `the advice takes ~/${taken} back from root`),
    inDirectory(async (directory) => {
      const home = `${directory}/ann's home`;
      Deno.chmodSync(directory, 0o755);
      Deno.mkdirSync(`${home}/${existing}`, { recursive: true });
      execFileSync("chown", ["-R", "12345", home]);
      assertEquals(await createAs(0, home), "");
      const [, command] = /If only local\(\) uses that path, .* take it back with: sudo (.*)/u.exec(
        await createAs(12345, home),
      );
      assert(command.endsWith(`/${taken}'`), command);
      execFileSync("sh", ["-c", command]);
      assertEquals(await createAs(12345, home), "");
      assertStringIncludes(await createAs(0, home), "run as its owner");
    }, SHARED_TEMP),
  );
}

Deno.test(
  "a file in the directory's place is refused",
  inDirectory(async (home) => {
    Deno.writeTextFileSync(`${home}/file`, "");
    await assertRefused(`${home}/file`, "it is not a directory");
    // Windows reports a path below a file as missing, so a read finds no record.
    if (!LACKS.unixFiles) await assertRefused(`${home}/file/below`, "cannot use its directory");
  }),
);

Deno.test(
  "a folder that has lost only its record is not taken for a new one",
  inDirectory(async (directory) => {
    const { witness } = local("test", { directory });
    assert(await witness.swap("test", undefined, "first", signal));
    Deno.removeSync(`${new Folder(directory, "test").path}/record.1`);
    await assertRejects(() => witness.read("test", signal), WitnessError, "delete that folder");
  }),
);

Deno.test("a bad name or option is refused at once", () => {
  assertThrows(() => local(undefined as unknown as string), TypeError, '"name" must be a string');
  assertThrows(() => local(""), TypeError, "must not be empty");
  assertThrows(() => local("é".repeat(65)), RangeError, "at most 128 bytes");
  const refusals: [unknown, string][] = [
    ["/var/lib/app", "an object, such as"],
    [null, "an object, such as"],
    [{ directroy: "/x" }, 'did you mean "directory"'],
    [{ directory: "" }, "must not be empty"],
    [{ directory: 7 }, "a string"],
    [{ directory: "/x\0" }, "control"],
    [{ directory: '"/x"' }, "without quotes"],
    [{ directory: "/x " }, "white space"],
  ];
  for (const [options, why] of refusals) assertThrows(() => local("test", options as LocalOptions), TypeError, why);
});

Deno.test("a swap that expects a text creates no folder", async () => {
  await using stack = new AsyncDisposableStack();
  const home = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  const { witness } = local("test", { directory: `${home}/state` });
  assertEquals([await witness.swap("test", "first", "second", signal), [...Deno.readDirSync(home)]], [false, []]);
});
