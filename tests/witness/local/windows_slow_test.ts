/** The library, lowered to Node 22 for Windows. A wait for an `outage` fails each scene. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { existsSync, readdirSync } from "node:fs";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { installWith, PACKAGE } from "../../../support/harness/packages.ts";
import { Folder } from "../../../src/witness/proofs/folder.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { BRISK } from "./member_scenes.ts";
import { end, Prover } from "./prover.ts";
import { install, LocalProcesses, NODE } from "./local_processes.ts";
import { mustRun } from "../../../support/base/process.ts";
import { missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { skipIf } from "../../tools.ts";
import { lower, missingWine, startWine, type Wine } from "./wine.ts";

/** Only Linux appends atomically, so the programs log to their standard output. */
const TO_STDOUT = { log: 1 };
/** As in a container, so that only the lock protects a member. */
const BLIND = { pids: "hidden" };

async function firstProgram(stage: LocalProcesses, wine: Wine) {
  const program = await docBlock(
    "ts",
    'import { setTimeout as sleep } from "node:timers/promises";\nimport { Democracy } from "@polis/democracy";\nimport { local }',
  );
  Deno.writeTextFileSync(`${stage.installed}/invoices.mjs`, program);
  for (const log of [`${stage.home}/first`, `${stage.home}/second`]) {
    const started = stage.start(wine.node(log), "invoices.mjs");
    await stage.until("it leads", () => existsSync(log) && Deno.readTextFileSync(log).includes("I lead"));
    await end(started);
    // A member that waits for an outage warns.
    const warnings = Deno.readTextFileSync(`${log}.errors`).match(/^democracy: (?!local\(\) runs in a container).*/gmu);
    assertEquals(warnings, null);
  }
}

async function killAmongThree(stage: LocalProcesses, wine: Wine) {
  const started = [0, 1, 2].map((name) => stage.start(wine.node(stage.log), "member.mjs", { ...TO_STDOUT, name }));
  await stage.settled(3);
  let leader = await stage.leader();
  for (let kills = 0; kills < 2; kills++) {
    await end(started[Number(leader.name)]!);
    leader = await stage.leader(leader.token);
  }
  stage.assertSafe();
}

async function scheduleOnPostgres(stage: LocalProcesses, wine: Wine) {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  for (const name of ["first", "second"]) {
    const started = stage.start(wine.node(stage.log), "schedule.mjs", { ...TO_STDOUT, name, url: server.url });
    await stage.until("it has run twice", () => stage.all("stored").filter((run) => run.name === name).length >= 2);
    await end(started);
  }
  // The kill may have cut a run short, which is then repeated.
  const seconds = [...new Set(stage.all("stored").map(({ since }) => since / 1000))];
  assertEquals(seconds, seconds.map((_, index) => seconds[0]! + index));
}

async function runningMember(stage: LocalProcesses, wine: Wine) {
  for (const isStore of [false, true]) {
    const prover = new Prover(stage, wine.node(stage.log), { ...TO_STDOUT, ...BLIND, isStore });
    const member = await prover.join();
    const directory = `${stage.directory}-${isStore}`;
    await mustRun("cp", ["-a", stage.directory, directory]);
    assert(!await prover.proves(member, { directory }), "a copy, as in a roaming profile");
    Deno.kill(member.pid, "SIGSTOP");
    assert(!await prover.proves(member), "a paused member");
  }
}

async function killedMember(stage: LocalProcesses, wine: Wine) {
  for (const isStore of [false, true]) {
    const prover = new Prover(stage, wine.node(stage.log), { ...TO_STDOUT, isStore });
    const member = await prover.join();
    await end(member);
    const own = isStore ? { isRestored: true } : { isRemote: true };
    for (const doubt of [{ isElsewhere: true }, { pids: "taken" }, { ignoresLocks: true }, own]) {
      assert(!await prover.proves(member, doubt), JSON.stringify(doubt));
    }
    // The directory of local() stays on its machine, so another boot does no harm there.
    assert(await prover.proves(member, { isRestored: !isStore }));
  }
  assertMatch(stage.all("warning").map(({ message }) => message).join(), /does not lock files.*a local disk/u);
}

async function otherEntries(stage: LocalProcesses, wine: Wine) {
  const prover = new Prover(stage, wine.node(stage.log), { ...TO_STDOUT, ...BLIND });
  const windows = await prover.join();
  const { path } = new Folder(stage.directory, "test");
  const entry = readdirSync(path).find((name) => name.startsWith("member."))!;
  // On Windows, 0.3.0 makes only this file.
  Deno.writeTextFileSync(`${path}/${entry.replace(windows.place, "b".repeat(16))}`, "");
  const name = "a".repeat(16);
  stage.start(NODE.command, "attached.mjs", { name });
  const { ends } = await stage.event("ends", (event) => event.name === name);
  assertEquals([ends.gone, (await prover.join()).gone], [[], []]);
}

async function racingWriters(stage: LocalProcesses, wine: Wine) {
  for (let count = 0; count < 3; count++) stage.start(wine.node(stage.log), "counter.mjs", TO_STDOUT);
  await stage.until("many numbers are stored", () => stage.all("stored").length >= 100);
  const numbers = stage.all("stored").map(({ token }) => token);
  assertEquals(new Set(numbers).size, numbers.length);
  assertEquals(Deno.readTextFileSync(`${stage.log}.errors`).match(/^\w*Error.*/gmu), null);
}

const SCENES = {
  "the program of local.md leads without a warning, also after a kill": firstProgram,
  "of three processes, another leads after each kill": killAmongThree,
  "a schedule on Postgres loses no firing to a kill": scheduleOnPostgres,
  "a running member never counts as ended, even where its pid is hidden": runningMember,
  "a proof needs this machine, a free pid and locks that work": killedMember,
  "members of 0.3.0, and those of Linux with the same host name, never count as ended": otherEntries,
  "racing writers store each number once, and none fails": racingWriters,
};

Deno.test(skipIf(await missingWine() ?? await missingServer("postgres"), "Windows, under Wine"), async (t) => {
  const installed = await install();
  await installWith(installed, await currentNpm(), ["pg", "core-js"]);
  await lower(installed, "package", `${PACKAGE}/dist`);
  await using wine = await startWine();
  for (const [name, scene] of Object.entries(SCENES)) {
    await t.step(name, async () => {
      await using stage = new LocalProcesses(installed, BRISK);
      await scene(stage, wine);
    });
  }
});
