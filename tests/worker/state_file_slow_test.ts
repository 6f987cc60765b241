import { assertEquals, assertInstanceOf, assertMatch, assertRejects, assertThrows } from "@std/assert";
import fs from "node:fs";
import { AddressInUseError, Democracy, StateError } from "../../mod.ts";
import { freeAddresses } from "../support/harness/addresses.ts";
import { QUICK, quiet } from "../support/harness/members.ts";
import { until } from "../support/harness/waiting.ts";
import type { SavedState } from "../../src/core/saved_state.ts";
import { BOUNDS, LIMITS } from "../../src/base/limits.ts";
import { resolveOptions } from "../../src/options/options.ts";
import { StateFile } from "../../src/worker/state_file.ts";
import { skipIf } from "../tools.ts";
import { LACKS } from "../support/harness/system.ts";

const OWNER = { cluster: "shop", member: "m1", address: "127.0.0.1:7001", boot: "00000000000000a1" };
const NEXT = { ...OWNER, boot: "00000000000000a2" };
const STATE: SavedState = {
  term: 7,
  votes: [["größe\n", 7, "00000000000000b1"]],
  timeout: 1000,
  quarantine: 0,
  electorate: "2 of 3, 1",
};

function test(title: string, body: (path: string) => void | Promise<void>, lack?: string | false): void {
  Deno.test(skipIf(lack, `state file: ${title}`), async () => {
    const folder = await Deno.makeTempDir();
    try {
      await body(`${folder}/state`);
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  });
}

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

test("every truncation and every changed byte is refused, and the file is left alone", (path) => {
  new StateFile(path, OWNER).save(STATE);
  const whole = Deno.readFileSync(path);
  for (const [at, byte] of whole.entries()) {
    for (const broken of [whole.slice(0, at), whole.with(at, byte ^ 1)]) {
      Deno.writeFileSync(path, broken);
      assertThrows(() => new StateFile(path, NEXT), StateError, "delete the file");
      assertEquals(Deno.readFileSync(path), broken, "the refused file");
    }
  }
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

test("a second start leaves the file alone, and a member whose file another has written ends", async (state) => {
  const [source = ""] = await freeAddresses(1);
  const options = { ...QUICK, source, peers: [source], state, logger: quiet, broadcast: false } as const;
  await using member = new Democracy({ ...options, timeout: 60_000, quarantine: "until-idle" });
  const events: unknown[] = [];
  member.on("error", (error) => events.push(error));
  await member.ready;
  await until("the member leads", () => member.isLeader());
  const written = Deno.readTextFileSync(state);
  await using twin = new Democracy(options);
  await assertRejects(() => twin.ready, AddressInUseError);
  assertEquals(Deno.readTextFileSync(state), written, "the file after the second start");

  Deno.writeTextFileSync(state, `${written} `);
  member.election("jobs").on("elected", () => events.push("elected"));
  await until("the write fails", () => events.length > 0);
  assertInstanceOf(events[0], StateError);
  assertEquals(member.isLeader(), false, "whether the member leads after the failed write");
});

test("a member that starts on a full disk, or whose write fails later, warns and recovers", async (state) => {
  const [source = ""] = await freeAddresses(1);
  const warnings: string[] = [];
  const keep = (text: string) => void (text.includes("state file") && warnings.push(text));
  const logger = { ...quiet, info: keep, warn: keep };
  Deno.symlinkSync("/dev/full", `${state}.tmp`);
  const options = { ...QUICK, source, peers: [source], state, logger, broadcast: false } as const;
  await using member = new Democracy({ ...options, quarantine: "until-idle" });
  await member.ready;
  await until("the member warns", () => warnings.length === 1);
  assertMatch(warnings[0]!, /no space left on device.*withholds its vote/iu);
  assertEquals(member.isLeader(), false);
  // The warning is reported before the other effects of the failed step.
  await until("it explains the vacancy", () => member.quorum().why?.includes("cannot write its state file") === true);
  assertEquals([member.isLeader(), member.isReady()], [false, false]);
  Deno.removeSync(`${state}.tmp`);
  await until("the member leads", () => member.isLeader());

  Deno.mkdirSync(`${state}.tmp`);
  const jobs = member.election("jobs");
  await until("the member has lost its own vote", () => !member.isLeader());
  assertEquals(jobs.isLeader(), false, "whether the member leads without having saved its vote");
  Deno.removeSync(`${state}.tmp`);
  await until("the member leads both", () => member.isLeader() && jobs.isLeader());
  await until("it has said so", () => warnings.length >= 4);
  assertEquals(warnings.map((text) => text.includes("can be written again")), [false, true, false, true]);
}, LACKS.linux);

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

test("a file over the size limit is refused and left alone, and the largest real one opens", (path) => {
  Deno.writeTextFileSync(path, "a database");
  Deno.truncateSync(path, 2 ** 32);
  assertThrows(() => new StateFile(path, OWNER), StateError, "larger than the limit of 64 MiB");
  assertEquals(Deno.statSync(path).size, 2 ** 32);
  Deno.removeSync(path);
  const vote = ["\u0001".repeat(BOUNDS.maxElectionBytes), LIMITS.maxTerm, OWNER.boot] as const;
  const file = new StateFile(path, OWNER);
  assertEquals(file.save({ ...STATE, votes: Array(LIMITS.elections).fill(vote) }), undefined);
  assertMatch(file.save({ ...STATE, electorate: "x".repeat(LIMITS.stateFileBytes) }) ?? "", /limit of 64 MiB/u);
  assertEquals(new StateFile(path, NEXT).saved?.votes.length, LIMITS.elections);
});

Deno.test("state file: the option needs a path and a quorum", () => {
  const options = { source: OWNER.address, peers: [OWNER.address] };
  assertThrows(() => resolveOptions({ ...options, state: "" }), TypeError, "the path of a file");
  assertThrows(() => resolveOptions({ ...options, state: "votes", quorum: "none" }), RangeError, "no votes to keep");
});
