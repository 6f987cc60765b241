/**
 * `deno task demo`: real processes elect, lose and replace a leader over local UDP. Exits with 0 only if all checks
 * pass.
 *
 * @module
 */

import { type Act, acts, type Outcome } from "./demo/acts.ts";
import { ProcessCluster } from "../support/harness/process_cluster.ts";
import { Screen, STDOUT } from "./demo/screen.ts";
import { LiveTable } from "./demo/live_table.ts";
import { table } from "../support/harness/table.ts";
import { startPageDemo } from "./demo/ui.ts";
import { DEFAULT_PORT } from "../support/harness/serve_page.ts";
import { Arguments, PORTS, readWanted } from "../support/base/wanted.ts";

const USAGE = `Usage: deno task demo [--nodes N] [--ui [--port P]]

Starts N processes (3 to 9, default 3) that elect a leader over UDP on 127.0.0.1, and then crashes, blocks,
pauses and retires the leader. Takes about half a minute. Exits with 1 if a check fails.

  --nodes N   number of members; at least 3, so that a majority survives a crash
  --ui        serves a page instead, with buttons to crash, block, pause and partition the members; until Ctrl-C
  --port P    the page's port on 127.0.0.1; default ${DEFAULT_PORT}, 0 for any
  --help      this text`;

const NODES = { least: 3, most: 9, whole: true };

const TIMING = { interval: 200, timeout: 1000, stallTimeout: 2000, sampleEvery: 1, statusEvery: 100 };

/** Overall timeout in ms. */
const LIMIT = 90_000;

/** Parsed command-line arguments. */
export interface DemoArguments {
  readonly help: boolean;
  readonly nodes: number;
  /** The UI's port, if the UI is enabled. */
  readonly page?: number;
}

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parseArguments(args: readonly string[]): DemoArguments {
  const given = new Arguments("run the demo", args, ["--ui"], ["--nodes", "--port"]);
  const wanted = { help: given.help, nodes: given.number("--nodes", NODES) ?? NODES.least };
  if (given.has("--ui")) return { ...wanted, page: given.number("--port", PORTS) ?? DEFAULT_PORT };
  if (given.has("--port")) throw given.error(`"--port" needs "--ui"`);
  return wanted;
}

/** Returns the summary table, with one row per act. */
export function summary(outcomes: ReadonlyMap<string, Outcome>): string[] {
  const rows = [...outcomes].map(([name, { before, after, failover, since, doubled, firstAnswer, checks }]) => [
    name,
    before === after ? `${before} stays` : `${before} -> ${after}`,
    failover === undefined ? "none" : failover.toFixed(1),
    failover === undefined ? "" : since ?? "",
    firstAnswer === undefined ? "" : String(firstAnswer),
    doubled.toFixed(1),
    checks.every(({ ok }) => ok) ? "yes" : "NO",
  ]);
  return table(["act", "leader", "failover ms", "counted from", "isLeader() after", "overlap ms", "held"], rows);
}

function report(screen: Screen, outcome: Outcome): void {
  const { before, after, failover, since, doubled, firstAnswer, samples, longestGap, checks } = outcome;
  const result = failover === undefined
    ? `${before} still leads.`
    : `${after} leads, ${failover.toFixed(1)} ms after ${since}.`;
  const answer = firstAnswer === undefined ? "" : ` First isLeader() after the pause: ${firstAnswer}.`;
  screen.print(
    `   ${screen.style("bold", result)}${answer}`,
    `   Time with two leaders: ${screen.style("bold", `${doubled.toFixed(1)} ms`)}` +
      screen.style("dim", ` (${samples} samples, at most ${longestGap.toFixed(1)} ms apart)`),
  );
  for (const { what, ok } of checks) {
    screen.print(`   ${ok ? screen.style("green", "held  ") : screen.style("red", "BROKEN")} ${what}`);
  }
  screen.print("");
}

async function playAll(cluster: ProcessCluster, screen: Screen): Promise<Map<string, Outcome>> {
  const outcomes = new Map<string, Outcome>();
  const play = async ({ name, story, lack, play }: Act, number: number): Promise<void> => {
    if (lack) return screen.print(screen.style("dim", `${number}. ${name} (skipped: ${lack})`), "");
    screen.print(screen.style("cyan", `${number}. ${name}`), ...story.map((line) => `   ${line}`));
    const outcome = await play(cluster);
    outcomes.set(name, outcome);
    report(screen, outcome);
  };
  for (const [index, act] of acts(cluster.settings).entries()) await play(act, index + 1);
  return outcomes;
}

async function perform(count: number, screen: Screen): Promise<boolean> {
  const cluster = await ProcessCluster.start({ ...TIMING, count });
  const stage = new LiveTable(cluster, screen);
  const killAll = (): void => {
    for (const member of cluster.members) member.signal("SIGKILL");
  };
  const stop = (): void => {
    killAll();
    stage.close();
    Deno.exit(130);
  };
  Deno.addSignalListener("SIGINT", stop);
  const limit = setTimeout(() => {
    killAll();
    screen.print(`Gave up after ${LIMIT / 1000} s.`);
  }, LIMIT);
  try {
    const { interval, timeout } = TIMING;
    screen.print(
      screen.style(
        "bold",
        `${count} processes, a heartbeat every ${interval} ms, a lease of ${timeout} ms, UDP on 127.0.0.1`,
      ),
      `pids: ${cluster.members.map(({ pid }) => pid).join(" ")}`,
      "Each process samples its own isLeader() about once per ms, and immediately after a pause.",
      "All processes share one clock.",
      "",
    );
    await cluster.joinAll();
    const leader = await cluster.agreed();
    screen.print(`0. All agree: ${leader.id}, the heaviest, leads with token ${leader.status?.token}.`, "");
    const outcomes = await playAll(cluster, screen);
    stage.close();
    const ended = await cluster.end();
    const held = [...outcomes.values()].every(({ checks }) => checks.every(({ ok }) => ok));
    screen.print(...summary(outcomes), "");
    if (!ended) screen.print(screen.style("red", "A process had to be killed."));
    screen.print(
      held && ended ? screen.style("green", "Everything held.") : screen.style("red", "Some checks failed."),
    );
    return held && ended;
  } finally {
    stage.close();
    clearTimeout(limit);
    Deno.removeSignalListener("SIGINT", stop);
    killAll();
  }
}

/** Serves the page until interrupted. */
async function serve(count: number, port: number): Promise<boolean> {
  const demo = await startPageDemo({ ...TIMING, sampleEvery: 0, count }, port);
  const ended = new Promise<void>((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM"] as const) Deno.addSignalListener(signal, resolve);
  });
  console.log(`${count} processes elect a leader: ${demo.url}\nCtrl-C ends them.`);
  await ended;
  return await demo.close();
}

async function main(args: readonly string[]): Promise<number> {
  const given = readWanted(parseArguments, args, USAGE);
  if (typeof given === "number") return given;
  const { nodes, page } = given;
  try {
    const held = page === undefined ? await perform(nodes, new Screen(STDOUT)) : await serve(nodes, page);
    return held ? 0 : 1;
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    return 1;
  }
}

if (import.meta.main) Deno.exit(await main(Deno.args));
