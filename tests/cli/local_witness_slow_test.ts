/** The commands with `--witness local:NAME`. `tests/package/npm/suite/witness.mjs` kills the leader of `exec`. */

import { existsSync } from "node:fs";
import process from "node:process";
import { assert, assertEquals, assertGreaterOrEqual, assertMatch, assertStringIncludes } from "@std/assert";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { sleep } from "../../support/harness/waiting.ts";
import { formatRecord, parseRecord } from "../../src/wire/record_text.ts";
import { local } from "../../src/witness/local.ts";
import { commandsLike } from "../../support/harness/doc_pages.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { Commands, eventOf, pageOf } from "./commands.ts";
import { QUICK } from "../../support/harness/members.ts";

const UNIX = { ignore: Deno.build.os === "windows" };

function commandsIn(directory: string, others = {}): Commands {
  return new Commands({ DEMOCRACY_WITNESS: "local:billing", DEMOCRACY_WITNESS_DIRECTORY: directory, ...others });
}

/** Waits until three members are the only set of voters. Before that, a successor has to wait anyway. */
async function untilSettled(commands: Commands, directory: string): Promise<void> {
  const { witness } = local("billing", { directory });
  for (const end = performance.now() + 60_000; performance.now() < end; await sleep(50)) {
    const text = await witness.read("billing", new AbortController().signal);
    const sets = text === undefined ? [] : parseRecord(text, "billing").record.sets;
    if (sets.length === 1 && sets[0].voters.length === 3) return;
  }
  throw new Error(`The record never settled:\n${commands.output}`);
}

Deno.test("sidecar: the successor of a killed leader waits for its lease", UNIX, async () => {
  using folder = temporaryFolder();
  await using commands = commandsIn(folder.cwd, {
    DEMOCRACY_TIMEOUT: `${QUICK.timeout}ms`,
    DEMOCRACY_HTTP: "127.0.0.1:0",
  });
  const members = [1, 2, 3].map(() => commands.start("sidecar"));
  await untilSettled(commands, folder.cwd);
  const leader = await commands.until("one leads", () => members.find((each) => eventOf(each, "elected")));
  const asked = Date.now();
  const { leading, remaining } = JSON.parse(await pageOf(leader, "/state"));
  assert(leading, commands.output);
  await leader.kill();
  const heirs = members.filter((each) => each !== leader);
  const { at } = await commands.until(
    "another leads",
    () => heirs.map((each) => eventOf(each, "elected")).find(Boolean),
  );
  assertGreaterOrEqual(Date.parse(at), asked + remaining);
});

Deno.test(
  "a plain exec runs beside an exec --election that was there first, and again after a restart",
  UNIX,
  async () => {
    using folder = temporaryFolder();
    await using commands = commandsIn(folder.cwd, { DEMOCRACY_TIMEOUT: `${QUICK.timeout}ms` });
    const exec = (...flags) => commands.start("exec", ...flags, "--", "sh", "-c", "echo runs; exec sleep 600");
    const named = exec("--election", "nightly", "--http", "127.0.0.1:0");
    await commands.until("the named command runs", () => named.stdout !== "");
    for (let start = 0; start < 2; start++) {
      const plain = exec();
      await commands.until("the plain command runs", () => plain.stdout !== "");
      process.kill(plain.pid, "SIGTERM");
      await plain.ended;
    }
    assertEquals(named.stdout, "runs\n");
  },
);

Deno.test(
  "the default election goes from exec --election to join, and on to a sidecar that was started for it",
  UNIX,
  async () => {
    using folder = temporaryFolder();
    await using commands = commandsIn(folder.cwd, { DEMOCRACY_TIMEOUT: `${QUICK.timeout}ms` });
    const named = commands.start("exec", "--election", "nightly", "--", "sh", "-c", "echo runs; exec sleep 600");
    await commands.until("the named command runs", () => named.stdout !== "");
    const observer = commands.start("join", "--http", "127.0.0.1:0");
    await commands.until("join leads", () => eventOf(observer, "elected"));
    const sidecar = commands.start("sidecar", "--http", "127.0.0.1:0");
    await commands.until("the sidecar leads", () => eventOf(sidecar, "elected"));
  },
);

Deno.test("a sidecar with --elections leaves the default election to a plain exec", UNIX, async () => {
  using folder = temporaryFolder();
  await using commands = commandsIn(folder.cwd, { DEMOCRACY_TIMEOUT: `${QUICK.timeout}ms` });
  const sidecar = commands.start("sidecar", "--http", "127.0.0.1:0", "--elections", "reports");
  await commands.until("the sidecar leads", () => eventOf(sidecar, "elected"));
  const plain = commands.start("exec", "--", "sh", "-c", "echo runs; exec sleep 600");
  await commands.until("the command runs", () => plain.stdout !== "");
});

Deno.test("with --peers, a member has its listed address", async () => {
  using folder = temporaryFolder();
  await using commands = commandsIn(folder.cwd);
  const [address] = await freeAddresses(1);
  const member = commands.start("join", "--peers", address);
  await commands.until("it leads", () => eventOf(member, "elected"));
  assertEquals(eventOf(member, "joined").source, address);
});

Deno.test("the documented commands with local: run a program and show its member", UNIX, async () => {
  using folder = temporaryFolder();
  await using commands = new Commands({ HOME: folder.cwd, DENO_DIR: await denoDirectory() });
  const [exec] = await commandsLike(/^democracy exec --witness local:billing -- /u);
  const [status] = await commandsLike(/^democracy status --witness local:billing$/u);
  const ran = await commands.run(...exec.split(" ").slice(1, 5), "printenv", "DEMOCRACY_TOKEN");
  assertMatch(ran.stdout, /^\d+\n$/u, ran.stderr);
  assertMatch((await commands.run(...status.split(" ").slice(1))).stdout, /^ {2}voter {2}127\.0\.0\.1:\d+ .* ended$/mu);
  assert(existsSync(`${folder.cwd}/.local/state/democracy`));
});

/** Keeps Deno's cache where it is when the home directory changes. */
async function denoDirectory(): Promise<string> {
  const { stdout } = await new Deno.Command(Deno.execPath(), { args: ["info", "--json"] }).output();
  return JSON.parse(new TextDecoder().decode(stdout)).denoDir;
}

Deno.test("status --witness tells a missing, blank, full and damaged record apart, and hides the key", async () => {
  using folder = temporaryFolder();
  const directory = `${folder.cwd}/witness`;
  await using commands = commandsIn(directory);
  const status = (name: string, ...flags: string[]) => commands.run("status", "--witness", `local:${name}`, ...flags);
  const missing = await status("billing");
  assertEquals([missing.code, existsSync(directory)], [3, false]);
  assertStringIncludes(missing.stdout, 'no record for the cluster "billing"');

  const voter = (digit: string) => ({ address: `10.0.0.${digit}:1`, boot: digit.repeat(16), place: "" });
  const set = (number: number, ...digits: string[]) => ({
    number,
    timeout: 1000,
    outage: 15_000,
    voters: digits.map(voter),
  });
  const record = { lineage: "a".repeat(16), version: 7, notice: true, floor: 0, outage: 15_000, sets: [], ended: [] };
  const key = "5ec7e7".repeat(11).slice(0, 64);
  const full = formatRecord({
    record: { ...record, sets: [set(1, "1", "2"), set(5, "2", "3")], ended: [voter("1").boot] },
    key,
  });
  const texts = { full, blank: formatRecord({ record, key }), damaged: full.slice(0, -2) };
  for (const [name, text] of Object.entries(texts)) {
    await local(name, { directory }).witness.swap(name, undefined, text, new AbortController().signal);
  }
  const runs = await Promise.all([status("full"), status("full", "--json"), status("blank"), status("damaged")]);
  assertEquals(runs.map(({ code }) => code), [0, 0, 3, 65], commands.output);
  const shown = (digit: string, ended = false) => ({
    source: voter(digit).address,
    boot: voter(digit).boot,
    pid: null,
    ended,
  });
  assertEquals(JSON.parse(runs[1].stdout), {
    cluster: "full",
    version: 7,
    notice: true,
    jobs: [],
    voters: [shown("2"), shown("3")],
    outgoing: [shown("1", true)],
  });
  assertMatch(runs[0].stdout, /voter {2}10\.0\.0\.3:1 .*\n {2}outgoing {2}10\.0\.0\.1:1 .* ended\nnotice: /u);
  assertStringIncludes(runs[2].stdout, "is blank");
  assertStringIncludes(runs[3].stderr, "is damaged");
  assert(!commands.output.includes("5ec7e7"), commands.output);
});

Deno.test("status asks a member unless it has the flag, whatever the variable says", async () => {
  await using commands = new Commands({ DEMOCRACY_WITNESS: "local:billing" });
  const [asking, both] = await Promise.all([
    commands.run("status", "127.0.0.1:1"),
    commands.run("status", "127.0.0.1:1", "--witness"),
  ]);
  assertEquals([asking.code, both.code], [69, 2], commands.output);
});

Deno.test("in a container, the warning names the flag for the directory", async () => {
  using home = temporaryFolder();
  await using commands = new Commands({ HOME: home.cwd, container: "lxc" });
  const member = commands.start("join", "--witness", "local:billing");
  await commands.until(
    "it warns",
    () => member.stderr.includes("If that is what you want, set --witness-directory to"),
  );
});
