import { getPriority } from "node:os";
import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { select } from "../../scripts/test.ts";
import { groupOf, testFiles } from "../../scripts/test/groups.ts";
import { NICENESS } from "../../scripts/test/priority.ts";
import { denoTest } from "../../scripts/test/run_files.ts";
import { summarize } from "../../scripts/test/tally.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { runJobs } from "../../support/harness/lanes.ts";
import { capture, follow, mustRun } from "../../support/base/process.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { runTestProcess } from "../../scripts/test/test_process.ts";
import { skipIf } from "../tools.ts";

const LINUX = Deno.build.os !== "linux" && "needs Linux";
const FOREVER = "new Promise((resolve) => setTimeout(resolve, 600_000))";

function hasEnded(pid) {
  try {
    return /^State:\s+Z/mu.test(Deno.readTextFileSync(`/proc/${pid}/status`));
  } catch {
    return true;
  }
}

/** Runs a test file. Its output is kept back, because it has failures on purpose. */
async function runSource(source, { limit = 120_000, ...options } = {}) {
  using folder = temporaryFolder();
  const file = `${folder.cwd}/some_test.ts`;
  await Deno.writeTextFile(file, source);
  let output = "";
  const write = (text) => output += text;
  const results = await runTestProcess({
    ...denoTest("some", ["--no-check", file], limit),
    timeout: 120_000,
    write,
    ...options,
  });
  const summary = summarize(results, false).text;
  return { results: results.map(({ name, outcome }) => `${outcome} ${name}`), output, summary };
}

Deno.test(skipIf(LINUX, "runner: a test that hangs or spins fails alone, and its processes end"), async () => {
  // Deno loads its timers at their first use. A limit that interrupts the loading would break them for later tests.
  const { results, output } = await runSource(
    `await new Promise((resolve) => setTimeout(resolve));
    Deno.test("starts", { timeout: 60_000 }, () => console.log("child " + new Deno.Command("sleep", { args: ["600"] }).spawn().pid));
    Deno.test("hangs", () => ${FOREVER});
    Deno.test(function spins() { for (;;); });
    Deno.test({ name: "has its own limit", timeout: 60_000 }, () => new Promise((resolve) => setTimeout(resolve, 300)));
    Deno.test({ name: "lacks", ignore: true, fn() {} });`,
    { limit: 100 },
  );
  assertEquals(results, [
    "passed some: starts",
    "failed some: hangs",
    "failed some: spins",
    "passed some: has its own limit",
    "skipped some: lacks",
  ]);
  const [, pid] = /child (\d+)/u.exec(output);
  await until("the child has ended", () => hasEnded(pid));
});

Deno.test("runner: a file that hangs outside its tests is killed", async () => {
  assertEquals((await runSource(`await ${FOREVER};`, { timeout: 1000 })).results, ["failed some: killed after 1 s"]);
});

Deno.test("runner: the summary shows what was thrown, in a test or outside", async () => {
  const fail = `throw new Error("one\\n<two>");`;
  for (const source of [`Deno.test("fails", () => { ${fail} });`, fail]) {
    assertMatch((await runSource(source)).summary, /^FAILED some: .+\n {2}.*Error: one <two>/u);
  }
});

Deno.test("runner: a file that breaks outside its tests fails", async () => {
  const sources = [
    `import "./not_there.ts";`,
    `Deno.test("passes", () => {}); Deno.exit(4);`,
    `Deno.test("dies", () => Deno.kill(Deno.pid, "SIGKILL"));`,
    `Deno.test("waits", () => { setTimeout(() => { throw new Error("late"); }); return ${FOREVER}; });`,
    `Deno.test({ name: "hides the others", only: true, fn() {} });`,
  ];
  for (const source of sources) assertMatch((await runSource(source)).results.join("\n"), /^failed some: /mu, source);
});

Deno.test(
  skipIf(LINUX, "runner: a file in the background gets a low priority, and the runner keeps its own"),
  async () => {
    const before = getPriority();
    const { results } = await runSource(
      `import { getPriority } from "node:os";
    Deno.test("yields", async () => {
      while (getPriority(Deno.pid) < ${NICENESS}) await new Promise((resolve) => setTimeout(resolve, 10));
    });`,
      { isBackground: true },
    );
    assertEquals([results, getPriority()], [["passed some: yields"], before]);
  },
);

const TASK = ["run", "-A", "--quiet", "scripts/test.ts"];

Deno.test(skipIf(LINUX, "task: a run without Postgres reports its skips, and fails in CI"), async () => {
  const run = (CI) =>
    capture(Deno.execPath(), [...TASK, "tests/witness/production_slow_test.ts"], { env: { CI, PATH: "/nowhere" } });
  const [local, ci] = [await run(""), await run("true")];
  assertMatch(local.stdout, /initdb is not installed.*\n\d+ passed, 0 failed, [1-9]\d* skipped\n$/u);
  assertMatch(ci.stdout, /\n\d+ passed, [1-9]\d* failed, 0 skipped\n$/u);
  assertEquals([local.code, ci.code], [0, 1]);
});

Deno.test(skipIf(LINUX, "task: an interrupted run names its file"), async () => {
  using folder = temporaryFolder();
  await Deno.writeTextFile(`${folder.cwd}/some_test.ts`, `Deno.test("lasts", () => ${FOREVER});`);
  let output = "";
  const task = follow(Deno.execPath(), [...TASK, `${folder.cwd}/some_test.ts`], {}, (text) => output += text);
  await until("the test runs", () => output.includes("lasts ..."), 120_000);
  Deno.kill(task.pid, "SIGTERM");
  assertEquals((await task.ended).code, 143);
  assertMatch(output, /INTERRUPTED .*some_test\.ts\n$/u);
});

/** Starts a child in a session of its own, and a daemon whose parent has ended. */
const LEAVES_PROCESSES = `Deno.test("leaves", () => {
  const script = "(setsid sleep 600 & echo left $!); echo left $$; exec sleep 600";
  START;
  return ${FOREVER};
});`;

for (const signal of ["SIGINT", "SIGKILL"]) {
  for (const hasRunner of [true, false]) {
    const name = `${hasRunner ? "task" : "a plain deno test"}: the processes of a test end when it gets ${signal}`;
    Deno.test(skipIf(LINUX, name), async () => {
      using folder = temporaryFolder();
      const file = `${folder.cwd}/some_slow_test.ts`;
      const helper = `import { follow, print } from "${import.meta.resolve("../../support/base/process.ts")}";`;
      const start = hasRunner
        ? 'new Deno.Command("sh", { args: ["-c", script], detached: true }).spawn()'
        : 'follow("sh", ["-c", script], {}, print)';
      await Deno.writeTextFile(file, helper + LEAVES_PROCESSES.replace("START", start));
      const args = hasRunner ? [...TASK, file] : ["test", "-A", "--no-check", file];
      let output = "";
      const run = follow(Deno.execPath(), args, {}, (text) => output += text);
      const pids = () => output.match(/(?<=left )\d+(?=\n)/gu) ?? [];
      await until("both run", () => pids().length === 2, 120_000);
      assertEquals(pids().filter(hasEnded), []);
      Deno.kill(run.pid, signal);
      await until("both have ended", () => pids().every(hasEnded), 60_000);
      await run.ended;
    });
  }
}

Deno.test("task: --failed repeats only the last run's failed files, and a run lists its slowest", async () => {
  using folder = temporaryFolder();
  const [good, bad] = ["good", "bad"].map((name) => `${folder.cwd}/${name}_slow_test.ts`);
  await Deno.writeTextFile(good, `Deno.test("passes", () => {});`);
  await Deno.writeTextFile(bad, `Deno.test("fails", () => { throw new Error("no"); });`);
  const run = async (...args) => (await capture(Deno.execPath(), [...TASK, ...args])).stdout;
  assertMatch(await run(good, bad), /The slowest files\n([ \d.]+ \S+_test\.ts\n){2}[^]*\n1 passed, 1 failed/u);
  assertMatch(await run("--failed"), /\n0 passed, 1 failed/u);
  await Deno.copyFile(good, bad);
  assertMatch(await run("--failed"), /\n1 passed, 0 failed/u);
  assertEquals(await run("--failed"), "No file failed in the last run\n");
});

Deno.test("task: a quick test cannot load a package that the fetch has not seen, nor spoil the others' lock", async () => {
  using folder = temporaryFolder();
  const unseen = "npm:hono@4.13.20";
  await mustRun(Deno.execPath(), ["cache", "--quiet", unseen]);
  // The others outnumber the lanes, so some start after the attempt.
  const others = Array.from({ length: 12 }, () => `import "hono"; Deno.test("passes", () => {});`);
  const files = [`const name = "${unseen}"; Deno.test("loads", () => import(name));`, ...others].map((text, index) => {
    Deno.writeTextFileSync(`${folder.cwd}/${index}_test.ts`, text);
    return `${folder.cwd}/${index}_test.ts`;
  });
  const { stdout } = await capture(Deno.execPath(), [...TASK, ...files]);
  assertMatch(stdout, /\nFAILED \S+\/0_test\.ts: loads\n.*lockfile.*\n12 passed, 1 failed/u);
});

Deno.test("task: a test gets the controls but not the user's settings, and reaches loopback without the proxy", async () => {
  using folder = temporaryFolder();
  const file = `${folder.cwd}/some_slow_test.ts`;
  await Deno.writeTextFile(
    file,
    `Deno.test("sees", async () => {
      await using server = Deno.serve({ hostname: "127.0.0.1", port: 0 }, () => new Response("direct"));
      const text = await (await fetch("http://127.0.0.1:" + server.addr.port)).text();
      const { DEMOCRACY_SECRET, DEMOCRACY_SCENES } = Deno.env.toObject();
      console.log(JSON.stringify([text, new Date(0).getHours(), DEMOCRACY_SECRET, DEMOCRACY_SCENES]));
    });`,
  );
  const env = { TZ: "Asia/Tokyo", DEMOCRACY_SECRET: "own", DEMOCRACY_SCENES: "all", HTTP_PROXY: "http://127.0.0.1:9" };
  assertMatch((await capture(Deno.execPath(), [...TASK, file], { env })).stdout, /^\["direct",0,null,"all"\]$/mu);
});

Deno.test("task: only --full and a nightly file play the repetitions, whatever the shell has set", async () => {
  using folder = temporaryFolder();
  const source = `import { ifFull } from "${import.meta.resolve("../../support/base/full_run.ts")}";
    Deno.test("always", () => {});
    ifFull(Deno.test)("repetition", () => {});`;
  const countOf = async (group, ...flags) => {
    const file = `${folder.cwd}/some_${group}_test.ts`;
    await Deno.writeTextFile(file, source);
    const { stdout } = await capture(Deno.execPath(), [...TASK, ...flags, file], { env: { DEMOCRACY_FULL: "true" } });
    return /^(\d+) passed, 0 failed/mu.exec(stdout)?.[1];
  };
  assertEquals([await countOf("slow"), await countOf("slow", "--full"), await countOf("nightly")], ["1", "2", "2"]);
});

Deno.test("task: each file is in one group, and paths and flags narrow it", () => {
  const grouped = [[], ["--slow", "--full"], ["--nightly"]].flatMap((args) => select(args).files);
  assertEquals(grouped.sort(), testFiles().filter((file) => groupOf(file) !== "check"));
  const { files, flags } = select(["--filter", "tests", "./tests/protocol/simulation/", "--", "update"]);
  assertEquals(flags, ["--filter", "tests", "--", "update"]);
  assert(files.every((file) => file.startsWith("tests/protocol/simulation/")));
  assertEquals(new Set(files.map(groupOf)), new Set(["check", "quick", "slow"]));
  const quick = select(["--quick", "tests/protocol/simulation"]);
  assertEquals(quick, { files: files.filter((file) => groupOf(file) === "quick"), flags: [] });
  assertEquals(select(["--quick"]), select([]));
  assertThrows(() => select(["tests/core", "tests/croe"]), RangeError, "tests/croe");
});

Deno.test("lanes: jobs with one resource take turns, others run beside them, and results are in order", async () => {
  const running = new Set();
  const job = (name, resource) => ({
    resource,
    async run() {
      const beside = [...running.add(name)].join("");
      await sleep(5);
      running.delete(name);
      return beside;
    },
  });
  assertEquals(await runJobs([job("a", "bridge"), job("b", "bridge"), job("c"), job("d")], 2), ["a", "cb", "ac", "bd"]);
});
