import { assertEquals, assertInstanceOf, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { AddressInUseError, Democracy, StateError } from "../../mod.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { QUICK, quiet } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";
import { BOUNDS, LIMITS } from "../../src/base/limits.ts";
import { StateFile } from "../../src/worker/state_file.ts";
import { LACKS } from "../../support/harness/system.ts";
import { NEXT, OWNER, STATE, test } from "./state_files.ts";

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
