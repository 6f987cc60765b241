import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { effortOf } from "../../scripts/bench/effort.ts";
import { parsePeersArguments } from "../../scripts/bench/peers/arguments.ts";
import { labelOf } from "../../scripts/bench/peers/contender.ts";
import { Election } from "../../scripts/bench/peers/election.ts";
import { coverage, playOutage } from "../../scripts/bench/peers/outage.ts";
import { emptyOutcome, type Outcome, type Row } from "../../scripts/bench/peers/outcome.ts";
import { tableOf } from "../../scripts/bench/peers/report.ts";
import { play, SCENES } from "../../scripts/bench/peers/scenes.ts";
import { measureSteady, settle } from "../../scripts/bench/peers/steady.ts";
import { targetsOf } from "../../scripts/bench/peers/targets.ts";
import { spentBetween } from "../../scripts/bench/peers/usage.ts";
import { missingServer } from "../../support/harness/servers.ts";

function rowOf(name: string, samples: Partial<Outcome> = {}, members = 3): Row {
  const [contender] = parsePeersArguments(["--only", name]).contenders;
  assert(contender !== undefined, `there is no contender ${name}`);
  return { contender, members, outcome: { ...emptyOutcome(), ...samples } };
}

Deno.test("bench --peers: arguments are read, and wrong ones refused with their value", () => {
  const args = "--quick --only etcd --only=20/100 --scene steady --scene=crash --members 5 --jobs 2".split(" ");
  const { contenders, ...rest } = parsePeersArguments(args);
  assertEquals(contenders.map(labelOf), ["this library, Node 20/100", "etcd election 200/2000"]);
  assertEquals(rest, { help: false, effort: effortOf(["--quick"]), scenes: ["crash", "steady"], sizes: [5], jobs: 2 });
  assertThrows(() => parsePeersArguments(["--scene", "flood"]), RangeError, '"flood"');
  assertThrows(() => parsePeersArguments(["--members", "2"]), RangeError, 'at least 3, got "2"');
  assertThrows(() => parsePeersArguments(["--only", "zookeeper"]), RangeError, '"zookeeper"');
  assertThrows(() => parsePeersArguments(["--only"]), RangeError, "--only");
  assertThrows(() => parsePeersArguments(["--fast"]), RangeError, '"--fast"');
});

Deno.test("bench --peers: the table reports medians, maxima, and wrong or unreplaced leaders", () => {
  const [, , one = "", other = ""] = tableOf([
    rowOf("Node 200/", { crash: [800, 950, 900], pause: [0, 12, 0] }),
    rowOf("Postgres", { pause: [NaN], leaderless: [30_100, 30_200, 30_400], overlap: [0, 7] }),
  ]);
  assert(one.startsWith("this library, Node 200/1000"), `the row starts with name and timing: ${one}`);
  assert(one.includes("900 (max 950)"), `median and greatest of the crashes: ${one}`);
  assert(one.includes("1 of 3, up to 12 ms"), `how often it was wrong, and how long: ${one}`);
  assert(other.includes("never replaced"), `a leader that was stopped and never replaced: ${other}`);
  assertMatch(other, /30200 \(max 30400\) +1 of 2, up to 7 ms/u);
});

Deno.test("bench --peers: CPU is compared window by window, with the peer of the same size", () => {
  const targets = targetsOf([
    rowOf("Deno", { cpu: [2, 8], sent: [10.6], leaderSent: [30], resign: [31] }),
    rowOf("20/100", { cpu: [50, 50] }),
    rowOf("democracy.js", { cpu: [2, 8], stop: [900] }),
    rowOf("memberlist", { cpu: [100] }),
    rowOf("Deno", { cpu: [6] }, 10),
    rowOf("memberlist", { cpu: [3] }, 10),
  ]);
  assertEquals(targets.map(({ what, values, met }) => [what.replace("this library, Deno, ", ""), values, met]), [
    ["3 members: CPU against democracy.js 3.1.3", [1, 1], true],
    ["3 members: packets of a follower", [10.6], false],
    ["3 members: resign() to another leader", [31], false],
    ["10 members: CPU against memberlist", [2], false],
  ]);
  assertEquals(targetsOf([rowOf("Deno", { cpu: [2] })]), [], "a ratio needs its peer");
  const costly = [rowOf("Deno", { cpu: [20] }), rowOf("democracy.js", { cpu: [1] })];
  assertEquals([[], ["--quick"]].map((args) => targetsOf(costly, effortOf(args).isWarm).length), [1, 0]);
});

Deno.test("bench --peers: of the witnesses, only local() has a target, for a crash", () => {
  const samples = { crash: [10, 51, 52], stop: [9], sent: [11] };
  const targets = targetsOf(["local witness", "redis witness"].map((name) => rowOf(name, samples)));
  assertEquals(targets.map(({ what, target, met }) => [what, target, met]), [
    ["this library, local witness, 3 members: SIGKILL to another leader", "median <= 50 ms", false],
  ]);
});

Deno.test("bench --peers: gaps and overlaps are summed within the watched time", () => {
  const leading = (...times: number[]) => times.map((at, index) => ({ at, leads: index % 2 === 0 }));
  assertEquals(coverage([leading(0), []], 100, 200), { leaderless: 0, overlap: 0 });
  assertEquals(coverage([leading(0, 50), leading(250)], 100, 200), { leaderless: 100, overlap: 0 });
  assertEquals(coverage([leading(0, 150), leading(150)], 100, 200), { leaderless: 0, overlap: 0 });
  assertEquals(coverage([leading(0, 110, 190), leading(140, 300)], 100, 200), { leaderless: 30, overlap: 10 });
  assertEquals(coverage([leading(0), leading(120, 125), leading(122, 127)], 100, 200), { leaderless: 0, overlap: 7 });
});

Deno.test("bench --peers: usage is read by thread, and a thread that ends takes nothing away", () => {
  assertEquals(spentBetween(new Map([[1, 42.5], [2, 30]]), new Map([[1, 44], [3, 7]])), 8.5);
});

Deno.test("bench --peers: three members of this library play all scenes, and are never wrong", async () => {
  const row = rowOf("Deno");
  await play(row, SCENES, 1);
  for (const scene of SCENES) assertEquals(row.outcome[scene].map(Number.isFinite), [true], `samples of ${scene}`);
  assertEquals(row.outcome.pause, [0], "ms for which a paused and replaced leader claimed to lead");
});

Deno.test(
  "bench --peers: the steady state has a sample for each window",
  { ignore: Deno.build.os !== "linux" },
  async () => {
    const { contender, members, outcome } = rowOf("Deno");
    await using election = await Election.open(contender, members);
    await settle(election);
    await measureSteady(election, 2, 100, outcome);
    assertEquals(outcome.cpu.map(Number.isFinite), [true, true], "CPU in each window");
    assertEquals(
      [...outcome.sent, ...outcome.leaderSent].map(Number.isFinite),
      [true, true, true],
      "packets of each member",
    );
  },
);

const missing = await missingServer("postgres");

Deno.test(
  `bench --peers: an advisory lock ends with its server, and is taken again${missing ? ` (skipped: ${missing})` : ""}`,
  { ignore: missing !== undefined },
  async () => {
    const row = rowOf("advisory");
    await playOutage(row, effortOf(["--smoke"]));
    assertEquals(row.outcome.leaderless.map((ms) => ms > 0), [true], "a sample with a gap");
  },
);
