/** The commands with `--witness local:NAME`. */

import { existsSync } from "node:fs";
import { assert, assertEquals, assertGreaterOrEqual, assertMatch, assertStringIncludes } from "@std/assert";
import { freeAddresses } from "../../scripts/harness/addresses.ts";
import { sleep } from "../../scripts/harness/waiting.ts";
import { formatRecord } from "../../src/wire/record_text.ts";
import { local } from "../../src/witness/local.ts";
import { commandsLike } from "../doc_pages.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { Commands, eventOf, pageOf } from "./commands.ts";

const UNIX = { ignore: Deno.build.os === "windows" };

function commandsIn(directory: string, others = {}): Commands {
  return new Commands({ DEMOCRACY_WITNESS: "local:billing", DEMOCRACY_WITNESS_DIRECTORY: directory, ...others });
}

/** Waits until the record has `count` voters that run, and no former ones. */
async function untilVoters(commands: Commands, count: number): Promise<void> {
  for (const end = performance.now() + 60_000; performance.now() < end; await sleep(200)) {
    const { voters, outgoing } = JSON.parse((await commands.run("status", "--witness", "--json")).stdout);
    if (outgoing.length === 0 && voters.filter(({ ended }) => !ended).length === count) return;
  }
  throw new Error(`The record never had ${count} voters:\n${commands.output}`);
}

Deno.test("exec: after SIGKILL of the leader, two commands never overlap", UNIX, async () => {
  using folder = temporaryFolder();
  // The command outlives its member by the whole grace period, which is far longer than a proof of the end takes.
  await using commands = commandsIn(`${folder.cwd}/witness`, { DEMOCRACY_TIMEOUT: "2s", DEMOCRACY_GRACE: "900ms" });
  const log = `${folder.cwd}/log`;
  const script = 'trap "" TERM; echo runs; while :; do echo "$DEMOCRACY_TOKEN" >> "$0"; sleep 0.02; done';
  const members = [1, 2, 3].map(() => commands.start("exec", "--", "sh", "-c", script, log));
  await untilVoters(commands, 3);
  const tokens = () => existsSync(log) ? Deno.readTextFileSync(log).split("\n").slice(0, -1).map(Number) : [];
  const last = await commands.until("a command runs", () => tokens().at(-1));
  const leader = members.find(({ stderr }) => stderr.includes(`Leading with token ${last}:`))!;
  await leader.kill();
  await commands.until("the next command runs", () => tokens().at(-1)! > last);
  await leader.ended;
  const written = tokens();
  assertEquals(written, written.toSorted((a, b) => a - b), "the old command wrote after the new one had begun");
});

Deno.test("sidecar: the successor of a killed leader waits for its lease", UNIX, async () => {
  using folder = temporaryFolder();
  await using commands = commandsIn(folder.cwd, { DEMOCRACY_TIMEOUT: "2s", DEMOCRACY_HTTP: "127.0.0.1:0" });
  const leader = commands.start("sidecar");
  await commands.until("the first one leads", () => eventOf(leader, "elected"));
  const heir = commands.start("sidecar");
  await untilVoters(commands, 2);
  const asked = Date.now();
  const { leading, remaining } = JSON.parse(await pageOf(leader, "/state"));
  assert(leading, commands.output);
  await leader.kill();
  const { at } = await commands.until("the other leads", () => eventOf(heir, "elected"));
  assertGreaterOrEqual(Date.parse(at), asked + remaining);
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
  const shown = (digit: string, ended = false) => ({ source: voter(digit).address, boot: voter(digit).boot, ended });
  assertEquals(JSON.parse(runs[1].stdout), {
    ...{ cluster: "full", version: 7, notice: true },
    ...{ voters: [shown("2"), shown("3")], outgoing: [shown("1", true)] },
  });
  assertMatch(runs[0].stdout, /voter {2}10\.0\.0\.3:1 .*\n {2}outgoing {2}10\.0\.0\.1:1 .* ended\nnotice: /u);
  assertStringIncludes(runs[2].stdout, "is blank");
  assertStringIncludes(runs[3].stderr, "is damaged");
  assert(!commands.output.includes("5ec7e7"), commands.output);
});

Deno.test("status asks a member unless it has the flag, whatever the variable says", async () => {
  await using commands = new Commands({ DEMOCRACY_WITNESS: "local:billing" });
  const [asking, both, stray] = await Promise.all([
    commands.run("status", "127.0.0.1:1"),
    commands.run("status", "127.0.0.1:1", "--witness"),
    commands.run("status", "--cluster", "billing"),
  ]);
  assertEquals([asking.code, both.code, stray.code], [69, 2, 2], commands.output);
  assertStringIncludes(stray.stderr, "--cluster needs --witness");
});
