/**
 * Measures a steady follower's CPU by thread, and compares it with a bare worker that has the same traffic.
 *
 * @module
 */

import { removeLeftovers } from "../harness/leftovers.ts";
import { DEFAULT_TIMING } from "../harness/stand.ts";
import { mean } from "../harness/statistics.ts";
import { table } from "../harness/table.ts";
import { sleep } from "../harness/waiting.ts";
import type { Effort } from "./effort.ts";
import { bounded, digits, type Figure, type Section } from "./figure.ts";
import { kernelShare } from "./kernel_share.ts";
import type { Contender } from "./peers/contender.ts";
import { bareWorker, DEMOCRACY, ours } from "./peers/contenders.ts";
import { Election } from "./peers/election.ts";
import type { Rival } from "./peers/rival.ts";
import { countSent, settle } from "./peers/steady.ts";
import { meter, type Threads, totalOf } from "./peers/usage.ts";
import { UnavailableError } from "./unavailable.ts";

/** Time for counting the datagrams that the bare worker must match, in ms. */
const COUNTING = 4000;
/** Time for sampling the kernel's share, in ms. */
const SAMPLING = 10_000;
const HEAD = ["process", "CPU ms/s", "main", "worker", "other threads", "wake-ups/s", "worker's", "kernel %"];

/** A process's usage per second. */
export interface Profile {
  readonly pid: number;
  readonly threads: Threads;
}

function byRole({ pid, threads }: Profile) {
  // Not every runtime names its threads. Apart from the main thread, the worker is the busiest.
  const rest = [...threads].filter(([id]) => id !== pid).map(([, usage]) => usage).sort((a, b) => b.cpu - a.cpu);
  return { main: threads.get(pid) ?? totalOf([]), worker: totalOf(rest.slice(0, 1)), other: totalOf(rest.slice(1)) };
}

/** Returns the table's figures for the mean of several processes. */
export function profileCells(profiles: readonly Profile[]): string[] {
  const total = (role: "main" | "worker" | "other") => totalOf(profiles.map((profile) => byRole(profile)[role]));
  const [main, worker, other] = [total("main"), total("worker"), total("other")];
  const all = totalOf([main, worker, other]);
  return [
    ...[all, main, worker, other].map(({ cpu }) => (cpu / profiles.length).toFixed(2)),
    ...[all, worker].map(({ wakeUps }) => (wakeUps / profiles.length).toFixed(0)),
  ];
}

function profile(followers: readonly Rival[], ms: number): Promise<Profile[]> {
  return Promise.all(followers.map(async ({ pid }) => {
    const read = meter(pid);
    await sleep(ms);
    return { pid, threads: read() };
  }));
}

async function* compare(members: number, effort: Effort): AsyncGenerator<Figure> {
  const ms = effort.ms(30_000, 10_000);
  await using stack = new AsyncDisposableStack();
  const start = async (contender: Contender, size: number) => {
    const election = stack.use(await Election.open(contender, size));
    await settle(election);
    return { name: `${contender.name}, ${size} members`, followers: election.rivals.filter(({ leads }) => !leads) };
  };
  const clusters = [await start(DEMOCRACY, members)];
  for (const runtime of ["Node", "Deno"] as const) {
    const library = await start(ours({ ...DEFAULT_TIMING, resting: true }, runtime), members);
    // The extra traffic of the start ends meanwhile.
    await sleep(effort.ms(COUNTING));
    const counts = await Promise.all(library.followers.map(countSent));
    await sleep(effort.ms(COUNTING));
    const rate = Math.round(mean(await Promise.all(counts.map((read) => read()))));
    clusters.push(await start(bareWorker(0, runtime), 3), await start(bareWorker(rate, runtime), members), library);
  }
  await sleep(ms);
  const rows = await Promise.all(
    clusters.map(async ({ name, followers }) => ({ name, profiles: await profile(followers, ms) })),
  );
  // Sampling costs CPU, so it comes last.
  const cells = await Promise.all(rows.map(async ({ name, profiles }) => {
    const kernel = await kernelShare(profiles.map(({ pid }) => pid), effort.ms(SAMPLING));
    return [name, ...profileCells(profiles), digits(100 * kernel)];
  }));
  console.log(`\n${table(HEAD, cells).join("\n")}\n`);
  for (const { name, profiles } of rows) {
    const values = profiles.map(({ threads }) => totalOf(threads.values()).cpu);
    yield bounded({ what: `CPU of ${name}`, unit: "ms/s", values }, {});
  }
}

/** The differences between the rows show the cost of the timer, of the datagrams and of the library. */
export const THREADS: Section = {
  name: "threads",
  about:
    "followers at 200/1000 beside democracy.js and bare workers with a socket; 30 s after 30 s of warm-up (quick: 10 s)",
  async *run(effort): AsyncGenerator<Figure> {
    if (Deno.build.os !== "linux") throw new UnavailableError("it reads /proc, which needs Linux");
    await removeLeftovers();
    for (const members of effort.variants([3, 10])) yield* compare(members, effort);
  },
};
