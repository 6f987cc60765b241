/**
 * The rule for signals: a program ends with a member as it does without one, and the member has closed by then.
 *
 * @module
 */

import { assertEquals, assertMatch } from "@std/assert";
import { cpSync } from "node:fs";
import type { Runtime } from "../../../support/base/runtimes.ts";
import { oldest } from "../../../support/base/versions.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { install, Running } from "../../package/releases/projects.ts";
import { PACKAGE } from "../../../support/harness/packages.ts";
import { type Folder, temporaryFolder } from "../../repository_copy.ts";
import { capture } from "../../../support/base/process.ts";
import { until } from "../../../support/harness/waiting.ts";
import { skipIf } from "../../tools.ts";
import { recordIn } from "./records.ts";

/** Whether the program has a member, and whether that has work which takes a moment to end. */
export type Kind = "none" | "idle" | "working";

/** A habit of `program.mjs`, and how the program ends. */
export interface Row {
  readonly habit: string;
  /** The exit code, or the signal by which it dies. */
  readonly ends: number | Deno.Signal;
  /** What it prints after the signal. */
  readonly prints?: readonly string[];
  readonly signal?: Deno.Signal;
  /** The runtimes in which the program can be written, and ends in one certain way. */
  readonly only?: readonly Runtime["name"][];
  /** The kinds of member with which it ends so. */
  readonly kinds?: readonly Kind[];
  /** It runs as the first process of a container. */
  readonly isProcessOne?: true;
  /** What the member warns of in Deno. */
  readonly warnsInDeno?: RegExp;
  /** It calls `process.exit()` without awaiting the close. Other tests cover what such an exit records. */
  readonly exitsEarly?: true;
}

const KINDS = ["none", "idle", "working"] as const;
const DRAINS = { ends: 0, prints: ["drained"] };
const DIES = { ends: "SIGTERM" } as const;
const EXITS = { ends: 7, exitsEarly: true } as const;
/** A member listens until its work has ended, so a listener that counts the others may find it. */
const NO_WORK = ["none", "idle"] as const;
const UNSEEN = /^democracy: SIGTERM .* Deno\.addSignalListener .* set signals: \[\] and call close\(\)[^\n]*\n$/u;

export const ROWS: readonly Row[] = [
  { habit: "has no listener", ...DIES },
  { habit: "has no listener", signal: "SIGINT", ends: "SIGINT" },
  { habit: "drains in a listener of on", ...DRAINS },
  { habit: "drains in a listener of once", ...DRAINS },
  { habit: "drains in an earlier listener of once", ...DRAINS },
  { habit: "drains in a prepended listener", ...DRAINS },
  { habit: "uses its member in an earlier listener", ...DRAINS },
  { habit: "replaces all listeners", ...DRAINS },
  { habit: "has removed its listener", ...DIES },
  { habit: "has removed and added its listener", ...DRAINS },
  { habit: "makes a new member during the close", ...DIES },
  { habit: "has two copies of the library, and drains", ...DRAINS },
  { habit: "has two copies of the library, and raises", ...DIES },
  { habit: "gets the signal again after its listener of once", ...DIES, kinds: ["none", "working"] },
  { habit: "begins to listen during the close", ...DRAINS, kinds: ["idle", "working"] },
  { habit: "signals a process group that it does not lead", ...DRAINS },
  { habit: "exits at once", ...EXITS },
  { habit: "raises at once", ...DIES },
  { habit: "raises at once in an earlier listener", ...DIES },
  { habit: "raises later", ...DIES },
  { habit: "raises after the close", ...DIES, prints: ["drained"] },
  { habit: "raises by number", ...DIES },
  { habit: "raises another signal", ends: "SIGINT" },
  { habit: "removes all listeners and raises", ...DIES },
  { habit: "checks that it lives while it drains", ...DRAINS },
  { habit: "gets two signals while it drains", ...DRAINS },
  { habit: "exits if its listener of on is alone", ...EXITS, only: ["Node", "Deno"] },
  { habit: "exits if its listener of on is alone", ...EXITS, only: ["Bun"], kinds: NO_WORK },
  { habit: "exits if its earlier listener of on is alone", ...EXITS, only: ["Node"] },
  { habit: "exits if its earlier listener of on is alone", ...EXITS, only: ["Bun"], kinds: NO_WORK },
  { habit: "exits if its listener of once is alone", ...EXITS, kinds: NO_WORK },
  { habit: "closes, and exits if it is alone", signal: "SIGHUP", ...EXITS, kinds: NO_WORK },
  { habit: "awaits, and exits if it is alone", ...EXITS, kinds: NO_WORK },
  { habit: "uses signal-exit", ...DIES, prints: ["hook"], warnsInDeno: UNSEEN },
  { habit: "uses signal-exit 3", ...DIES, prints: ["hook"] },
  { habit: "uses signal-exit, and drains", ...DRAINS },
  {
    habit: "uses signal-exit after a listener that removes itself",
    ends: 0,
    prints: ["drained", "hook"],
    only: ["Node", "Deno"],
    kinds: ["working"],
  },
  { habit: "uses when-exit", ...DIES, prints: ["hook"] },
  { habit: "uses when-exit, and drains", ends: 0, prints: ["hook", "drained"], only: ["Node", "Bun"] },
  {
    habit: "drains, and uses when-exit after that",
    ends: 0,
    prints: ["hook", "drained"],
    only: ["Node"],
    isProcessOne: true,
  },
  {
    habit: "uses Terminus",
    ends: 143,
    prints: ["hook"],
    only: ["Node"],
    kinds: ["idle", "working"],
    isProcessOne: true,
  },
  { habit: "uses close-with-grace", ...DRAINS, only: ["Node", "Bun"] },
  { habit: "uses Terminus", ...DIES, prints: ["hook"] },
  { habit: "uses Nest's shutdown hooks", ...DIES, prints: ["hook"] },
  { habit: "runs in Vite", ends: 143, exitsEarly: true, only: ["Node", "Bun"] },
  { habit: "runs in Vite", ends: 0, exitsEarly: true, only: ["Deno"] },
  { habit: "runs in Vite", signal: "SIGINT", ends: "SIGINT" },
  { habit: "shuts Deno.serve down", ends: 0, prints: ["answered", "drained"], only: ["Deno"] },
  { habit: "drains in an earlier listener of Deno's", ...DRAINS, only: ["Deno"] },
  { habit: "drains in a listener of Deno's that removes itself", ...DRAINS, only: ["Deno"] },
  { habit: "drains in an earlier listener of Deno's that removes itself", ...DRAINS, only: ["Deno"] },
  { habit: "removes its listener of Deno's after an await", ...DRAINS, only: ["Deno"] },
  { habit: "removes its earlier listener of Deno's after an await", ...DRAINS, only: ["Deno"] },
  { habit: "adds a listener of Deno's during the close", ...DIES, only: ["Deno"] },
  { habit: "drains in a listener of Deno's beside signal-exit", ends: 0, prints: ["hook", "drained"], only: ["Deno"] },
  { habit: "calls process.off during the close", ...DIES, only: ["Deno"] },
  { habit: "has removed an earlier listener of Deno's", ...DIES, only: ["Deno"] },
  { habit: "raises with Deno.kill in an earlier listener", ...DIES, only: ["Deno"] },
  { habit: "raises with Deno.kill", ...DIES, only: ["Deno"] },
  { habit: "stops Bun.serve", ends: 0, prints: ["answered", "drained"], only: ["Bun"] },
];

/** Returns the rows that only some runtimes can play, or in which they differ. */
export function peculiarRows(): Row[] {
  return ROWS.filter(({ only, warnsInDeno }) => only !== undefined || warnsInDeno !== undefined);
}

const CONTAINER = ["unshare", "--pid", "--fork", "--kill-child"];
const NO_CONTAINER = !(await capture(CONTAINER[0], [...CONTAINER.slice(1), "true"])).ok &&
  "this user cannot create namespaces";

const LIBRARIES = [
  ...["signal-exit", `signal-exit3@npm:${oldest("signal-exit")}`, "when-exit", "close-with-grace", "@godaddy/terminus"],
  ...["@nestjs/core", "@nestjs/common", "reflect-metadata", "rxjs", "vite"],
];

/** Installs the program with a package, by default today's. */
export async function installProgram(tarball?: string): Promise<Folder> {
  const project = await install([LIBRARIES], tarball);
  Deno.copyFileSync(new URL("program.mjs", import.meta.url), `${project.cwd}/program.mjs`);
  cpSync(`${project.cwd}/${PACKAGE}`, `${project.cwd}/node_modules/another-copy`, { recursive: true });
  return project;
}

/** Runs the program, sends it the row's signal, and returns how it has ended. */
export async function play({ cwd }: Folder, runtime: Runtime, row: Row, kind: Kind, patience = 60_000) {
  const { habit, signal = "SIGTERM" } = row;
  using directory = temporaryFolder();
  const args = [
    ...runtime.name === "Deno" ? ["run", "-A", "--quiet"] : [],
    "program.mjs",
    habit,
    signal,
    kind,
    directory.cwd,
  ];
  const [node, ...rest] = [...row.isProcessOne ? CONTAINER : [], runtime.program, ...args];
  // Each program has a new home, where Deno would build its caches again.
  await using program = new Running({ cwd, node }, rest, { NO_COLOR: "1", DENO_DIR: `${cwd}/deno_cache` });
  await until("the program is up", () => program.lines.includes("up") || program.isOver, 60_000);
  if (row.isProcessOne) Deno.kill(await childOf(program.pid), signal);
  else program.signal(signal);
  const status = await program.overWithin(patience);
  return {
    ends: status.signal ?? status.code,
    prints: program.lines.slice(1),
    isEndRecorded: recordIn(directory.cwd)?.ended.length > 0,
    stderr: program.stderr,
  };
}

async function childOf(pid: number): Promise<number> {
  return Number.parseInt((await capture("pgrep", ["-P", String(pid)])).stdout);
}

/** Registers a test for each of these rows that the runtime can play. Only a full run plays each kind of member. */
export function testRows(project: Folder, runtime: Runtime, rows = ROWS): void {
  for (const row of rows.filter(({ only }) => only?.includes(runtime.name) ?? true)) {
    const { habit, signal = "SIGTERM", kinds = KINDS, prints = [] } = row;
    const name = `${runtime.name}, ${signal}${row.isProcessOne ? " to pid 1" : ""}: a program that ${habit}`;
    Deno.test(skipIf(row.isProcessOne && NO_CONTAINER, name), async () => {
      await Promise.all((IS_FULL_RUN ? kinds : kinds.slice(-1)).map(async (kind) => {
        const seen = await play(project, runtime, row, kind);
        const hasMemberInDeno = kind !== "none" && runtime.name === "Deno";
        // A member lets Deno exit with the signal's code, unless the signal comes after its close.
        const ends = hasMemberInDeno && row.ends === "SIGTERM" && seen.ends === 143 ? "SIGTERM" : seen.ends;
        assertEquals({ kind, ends, prints: seen.prints }, { kind, ends: row.ends, prints }, seen.stderr);
        if (kind === "none" || row.exitsEarly) return;
        assertEquals({ kind, isEndRecorded: seen.isEndRecorded }, { kind, isEndRecorded: true });
        assertMatch(seen.stderr, hasMemberInDeno && row.warnsInDeno || /^$/u);
      }));
    });
  }
}
