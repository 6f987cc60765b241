import { getPriority } from "node:os";
import process from "node:process";
import { assert, assertEquals, assertGreater, assertLess, assertMatch, assertStringIncludes } from "@std/assert";
import { follow, ROOT } from "../support/harness/process.ts";
import { runDenoTests } from "../../scripts/test/deno_tests.ts";
import {
  CPU_BOUND,
  FIRST_FILES,
  isCpuBound,
  isIn,
  isTimed,
  limitsFor,
  resourceOf,
  REST,
  SLOW,
  testFiles,
  TIMED,
} from "../../scripts/test/groups.ts";
import { LiveReport } from "../../scripts/test/live_report.ts";
import { tellNeeds } from "../../scripts/test/needs.ts";
import { type Job, runJobs } from "../../scripts/test/pool.ts";
import { NICENESS } from "../../scripts/test/priority.ts";
import { type TestRun, TIME_LIMITS, watch } from "../../scripts/test/watched.ts";
import { sleep, until } from "../support/harness/waiting.ts";
import { type Tool, toolTest } from "../tools.ts";

Deno.test("live report: finished and running tests and their files are tracked, however the output is split", () => {
  const text = "\u001b[0mrunning 5 tests from ./tests/a_test.ts\u001b[0m\n" +
    "one ... \u001b[32mok\u001b[0m (3ms)\n" +
    "two ...\n  a ... ok (0ms)\n  b ...\n------- output -------\nfake ... ok (1ms)\n----- output end -----\n  b ... ok (0ms)\n" +
    "two ... ok (1ms)\nthree ... ignored (0ms)\nfour ... FAILED (due to 1 failed step) (938µs)\nfive ...\n  c ...";
  for (const size of [1, 7, text.length]) {
    const live = new LiveReport();
    for (let at = 0; at < text.length; at += size) live.take(text.slice(at, at + size));
    assertEquals(live.tally, { passed: 2, failed: 1 }, `cut into pieces of ${size}`);
    assertEquals(live.failures, ["tests/a_test.ts: four"]);
    assertEquals(live.running, "tests/a_test.ts: five > c");
  }
});

Deno.test("live report: a test that Deno flags as slow is counted when it ends", () => {
  const live = new LiveReport();
  live.take("running 2 tests from ./a_test.ts\none ...");
  live.take("'one' has been running for over (1m0s)\n");
  assertEquals(live.running, "a_test.ts: one");
  live.take(" ok (1m3s)\ntwo ...\n  step ...");
  live.take("'two' has been running for over (1m0s)\n ok (1m2s)\n");
  assertEquals([live.running, live.tally], ["a_test.ts: two", { passed: 1, failed: 0 }]);
  live.take("two ... FAILED (1m2s)\n");
  assertEquals([live.running, live.tally], [undefined, { passed: 1, failed: 1 }]);
});

Deno.test("live report: only tests that begin or end are progress", () => {
  const live = new LiveReport();
  assertEquals(live.take("Check file:///a_test.ts\npre ... ok (1ms)\n"), false, "nothing counts before the first file");
  assertEquals(live.file, undefined);
  assertEquals(live.take("running 2 tests from ./a_test.ts\n"), true);
  assertEquals(live.take("one ..."), true);
  assertEquals(live.take("\n------- output -------\nnoise\n"), false);
  assertEquals(live.take("noise ... ok (1ms)\n"), false, "a test's output should not count as progress");
  assertEquals(live.take("----- output end -----\none ... ok (1ms)\n"), true);
  assertEquals(live.running, undefined);
});

/** Runs a test file with a separate runner. */
async function runFile(
  source: string,
  limits: { test: number; start: number },
): Promise<{ run: TestRun; text: string }> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_runner_" });
  try {
    await Deno.writeTextFile(`${folder}/some_test.ts`, source);
    let text = "";
    const run = await runDenoTests(["--no-check", `${folder}/some_test.ts`], {
      limits,
      write: (part) => text += part,
    });
    return { run, text };
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Returns whether a process is running. */
function isThere(pid: number): boolean {
  try {
    // A zombie process stays listed until it is reaped.
    if (Deno.build.os === "linux") return !/^State:\s+Z/m.test(Deno.readTextFileSync(`/proc/${pid}/status`));
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

const GENEROUS = { test: 120_000, start: 120_000 };

Deno.test("runner: a hanging test is named and cleaned up, and earlier passes are counted", async () => {
  const { run, text } = await runFile(
    `Deno.test("passes", () => {});
    Deno.test("fails", () => { throw new Error("no"); });
    Deno.test("hangs", async (t) => {
      const child = new Deno.Command("sleep", { args: ["600"] }).spawn();
      console.log("child " + child.pid);
      await t.step("in a step", () => new Promise((resolve) => setTimeout(resolve, 600_000)));
    });
    Deno.test("is never reached", () => {});`,
    { test: 3000, start: 120_000 },
  );
  assertEquals(run.tally, { passed: 1, failed: 2 }, text);
  assertEquals(run.failures.length, 2, text);
  assertMatch(run.failures[0] ?? "", /some_test\.ts: fails$/);
  assertMatch(run.failures[1] ?? "", /some_test\.ts: hangs > in a step: made no progress for \d+ s$/);
  assertMatch(text, /^KILLED: .*hangs > in a step/m);
  const pid = /child (\d+)/.exec(text)?.[1];
  assert(pid !== undefined, text);
  await until("the test's child process has exited", () => !isThere(Number(pid)));
});

Deno.test("runner: output is not progress, and a file that never starts is named", async () => {
  const { run, text } = await runFile(
    `setInterval(() => console.log("still here"), 100); await new Promise(() => {});`,
    { test: 120_000, start: 3000 },
  );
  assertEquals(run.tally, { passed: 0, failed: 1 }, text);
  assertMatch(run.failures[0] ?? "", /before the first test: made no progress/);
});

Deno.test("runner: a process that exits mid-test fails, and the test is named", async () => {
  const { run, text } = await runFile(
    `import process from "node:process";
    Deno.test("passes", () => {});
    Deno.test("ends it all", async () => {
      // Give Deno's reporter thread time to print the earlier results.
      await new Promise((resolve) => setTimeout(resolve, 500));
      process.kill(process.pid, "SIGKILL");
    });`,
    GENEROUS,
  );
  assertEquals(run.tally, { passed: 1, failed: 1 }, text);
  assertStringIncludes(run.failures.join(), "some_test.ts: ends it all");
});

Deno.test("runner: a file that cannot be loaded fails, and is named", async () => {
  const { run } = await runFile(`import "./not_there.ts";`, GENEROUS);
  assertEquals(run.tally, { passed: 0, failed: 1 });
  assertStringIncludes(run.failures.join(), "some_test.ts");
});

Deno.test("runner: a terminated run reports its current test and the results so far", async () => {
  const folder = await Deno.makeTempDir({ prefix: "democracy_runner_" });
  try {
    await Deno.writeTextFile(
      `${folder}/some_test.ts`,
      `Deno.test("passes", () => {}); Deno.test("lasts", () => new Promise((resolve) => setTimeout(resolve, 600_000)));`,
    );
    const args = ["run", "-A", "--quiet", "scripts/test.ts", "--no-check", `${folder}/some_test.ts`];
    const child = new Deno.Command(Deno.execPath(), { args, cwd: ROOT, stdin: "null", stdout: "piped" }).spawn();
    let text = "";
    for await (const part of child.stdout.pipeThrough(new TextDecoderStream())) {
      text += part;
      if (/lasts \.\.\.$/.test(text)) child.kill("SIGTERM");
    }
    assertEquals((await child.status).code, 143, text);
    assertMatch(text, /INTERRUPTED at\n.*some_test\.ts: lasts\nso far 1 passed, 0 failed\n$/);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("runner: a file that fails outside of its tests is named", async () => {
  const exits = await runFile(`Deno.test("passes", () => {}); Deno.exit(4);`, GENEROUS);
  assertEquals([exits.run.tally.failed, exits.run.failures.length], [1, 1], exits.text);
  assertMatch(exits.run.failures[0] ?? "", /some_test\.ts called `Deno\.exit\(4\)`/);
  const throws = await runFile(
    `setTimeout(() => { throw new Error("late"); }, 1);
    Deno.test("waits", () => new Promise((resolve) => setTimeout(resolve, 50)));`,
    GENEROUS,
  );
  assertGreater(throws.run.tally.failed, 0, throws.text);
  assertStringIncludes(throws.run.failures.join("\n"), "some_test.ts: an uncaught error");
});

Deno.test("runner: a successful run is counted from its report", async () => {
  const { run, text } = await runFile(
    `Deno.test("one", () => console.log("two ... FAILED (1ms)"));
    Deno.test({ name: "skipped", ignore: true, fn() {} });`,
    GENEROUS,
  );
  assertEquals(run, { tally: { passed: 1, failed: 0 }, failures: [] }, text);
});

Deno.test("runner: a leftover process with open output does not block the run, and can be killed", async () => {
  const started = performance.now();
  let text = "";
  const program = follow("sh", ["-c", "sleep 600 & echo $!; exit 3"], {}, (part) => text += part);
  assertEquals((await program.ended).code, 3);
  assertLess(performance.now() - started, 60_000);
  assert(isThere(Number(text)), "the leftover process should still be running");
  program.kill();
  await until("it is gone", () => !isThere(Number(text)));
});

async function* namesIn(folder: string): AsyncGenerator<string> {
  for await (const { name, isDirectory } of Deno.readDir(`${ROOT}/${folder}`)) {
    if (isDirectory) yield* namesIn(`${folder}/${name}`);
    else yield `${folder}/${name}`;
  }
}

const NODE: Tool = { program: "node", probe: ["--version"], debian: "nodejs" };

await toolTest(
  NODE,
  "runner: a test that hangs in Node is named, and what passed and failed before it is counted",
  async () => {
    const folder = await Deno.makeTempDir({ prefix: "democracy_runner_" });
    try {
      await Deno.writeTextFile(
        `${folder}/some.mjs`,
        `import { describe, it, test } from "node:test";
      test("passes", () => {});
      describe("group", () => {
        it("fails", () => { throw new Error("no"); });
        it("is skipped", { skip: "for a reason" }, () => {});
        it("hangs", () => new Promise((resolve) => setTimeout(resolve, 600_000)));
      });`,
      );
      const reporter = [`--test-reporter=${ROOT}/tests/npm/suite/reporter.mjs`, "--test-reporter-destination=stdout"];
      const live = new LiveReport();
      let text = "";
      const program = ["node", ["--test", ...reporter, `${folder}/some.mjs`], { cwd: folder }] as const;
      const { hung } = await watch(program, live, {
        limits: { test: 4000, start: 120_000 },
        write: (part) => text += part,
      });
      assertMatch(hung ?? "", /^some\.mjs: .*hangs: made no progress for \d+ s$/, text);
      assertEquals(live.tally, { passed: 1, failed: 1 }, text);
      assertMatch(live.failures.join(), /some\.mjs: .*fails$/, text);
      assertStringIncludes(text, "skipped: for a reason");
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);

Deno.test("groups: every test file runs on each change or in test:all, and every listed path exists", async () => {
  const files = await testFiles();
  const listed = (await Array.fromAsync(namesIn("tests"))).filter((name) => /(?:^|[._/])test\.m?[jt]sx?$/.test(name));
  assertEquals(
    listed.filter((file) => !files.includes(file)),
    [],
    "test files that no task would run",
  );
  assertEquals(new Set(files).size, files.length);
  for (const place of [...REST.map(({ path }) => path), ...SLOW, ...TIMED, ...CPU_BOUND, ...FIRST_FILES]) {
    assert(files.some((file) => isIn(file, place)), `${place} names no test`);
  }
  assertEquals(files.filter(isCpuBound).filter(isTimed), [], "real-time tests must not run in the background");
});

Deno.test("groups: files in network namespaces take turns, and so do those with an API server", () => {
  const places = ["netns", "kubernetes/control_plane", "core"];
  const [namespaces, apiServer, none] = places.map((place) => resourceOf(`tests/${place}/some_test.ts`));
  assertEquals([new Set([namespaces, apiServer, none]).size, none], [3, undefined]);
  assertEquals(resourceOf("tests/netns/stores_nightly_test.ts"), namespaces);
});

Deno.test("groups: only a run that may need a build gets a longer timeout", () => {
  for (const place of ["tests", "tests/kubernetes", "tests/kubernetes/control_plane/lease_test.ts"]) {
    assertGreater(limitsFor(["--no-check", place]).start, TIME_LIMITS.start, place);
  }
  assertEquals(limitsFor(["tests/core", "tests/kubernetes/lease_test.ts"]), TIME_LIMITS);
});

Deno.test("pool: timed jobs keep to their lanes, others fill the rest, and results are in order", async () => {
  const running = new Set<string>();
  let together = 0;
  let clocks = 0;
  const job = (name: string, timed: boolean): Job<string> => ({
    name,
    timed,
    async run() {
      running.add(name);
      together = Math.max(together, running.size);
      clocks = Math.max(clocks, [...running].filter((each) => each.startsWith("timed")).length);
      await sleep(5);
      running.delete(name);
      return name;
    },
  });
  const jobs = Array.from(
    { length: 24 },
    (_, index) => job(index % 3 === 0 ? `timed ${index}` : `${index}`, index % 3 === 0),
  );
  assertEquals(await runJobs(jobs, { all: 3, timed: 1 }), jobs.map(({ name }) => name));
  assertEquals([together, clocks], [3, 1]);
  await runJobs(jobs, { all: 3, timed: 2 });
  assertEquals([together, clocks], [3, 2], "two of three lanes should take timed jobs");
  together = 0;
  assertEquals(await runJobs(jobs, { all: 1, timed: 1 }), jobs.map(({ name }) => name));
  assertEquals(together, 1, "one lane runs one job at a time");
});

Deno.test("pool: jobs that use the same resource take turns, and others run beside them", async () => {
  const running = new Set<string>();
  const beside: Record<string, string[]> = {};
  const job = (name: string, resource?: string): Job<void> => ({
    name,
    timed: true,
    resource,
    async run() {
      beside[name] = [...running];
      running.add(name);
      await sleep(name === "other" ? 0 : 5);
      running.delete(name);
    },
  });
  await runJobs([job("first", "bridge"), job("second", "bridge"), job("other")], { all: 3, timed: 3 });
  assertEquals([beside.other, beside.second?.includes("first")], [["first"], false]);
});

Deno.test("runner: a program in the background gets a low priority, and the runner keeps its own", {
  ignore: Deno.build.os === "windows" || getPriority() >= NICENESS,
}, async () => {
  const before = getPriority();
  const source = `import { getPriority } from "node:os";
    while (getPriority() !== ${NICENESS}) await new Promise((resolve) => setTimeout(resolve, 10));`;
  const { status, hung } = await watch([Deno.execPath(), ["eval", source], {}], new LiveReport(), {
    limits: GENEROUS,
    isBackground: true,
    write: () => {},
  });
  assertEquals([status.code, hung, getPriority()], [0, undefined, before]);
});

Deno.test("needs: each is reported with its effect on the tests", async () => {
  const lines = await tellNeeds([
    { tests: "first", what: "root", find: () => Promise.resolve({ skipped: true, told: "the user is not root" }) },
    { tests: "second", what: "Go", find: () => Promise.resolve({ skipped: false, told: "nothing has to be built" }) },
  ]);
  assertEquals(lines, [
    "  first: SKIPPED, the user is not root\n    needs root",
    "  second: run, nothing has to be built\n    needs Go",
  ]);
  const real = await tellNeeds(REST.flatMap(({ need }) => need ?? []));
  for (const line of real) assertMatch(line, /: (run|SKIPPED), .+\n {4}needs .+/);
});

Deno.test("programs start quietly, so Deno's download messages stay out of compared output", async () => {
  const wrong: string[] = [];
  let programs = 0;
  // Skip publint. It has its own "run" command and reports no downloads.
  const files = [...await Array.fromAsync(namesIn("tests")), ...await Array.fromAsync(namesIn("scripts"))];
  for (const file of files.filter((name) => /\.(?:ts|mjs)$/.test(name))) {
    const text = await Deno.readTextFile(`${ROOT}/${file}`);
    for (const [start] of text.matchAll(/(?<![\w.]|"publint", )"run",\s[^\]]*/g)) {
      programs++;
      if (!start.includes('"--quiet"')) wrong.push(`${file}: ${start}`);
    }
  }
  assertGreater(programs, 10, "programs that are started");
  assertEquals(wrong, []);
});
