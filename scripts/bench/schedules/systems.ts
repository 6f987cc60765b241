/**
 * The schedulers that are compared, and when each of them fires.
 *
 * @module
 */

import { cacheHome } from "../../../tests/support/harness/cache.ts";
import { capture } from "../../../tests/support/harness/process.ts";
import type { Server } from "../../../tests/support/harness/servers.ts";
import { sleep } from "../../../tests/support/harness/waiting.ts";
import { INSTALL, NPM } from "../../npm/runtimes.ts";
import { entriesFor } from "../peers/installs.ts";
import type { Rival } from "../peers/rival.ts";
import { UnavailableError } from "../unavailable.ts";
import { numberFrom } from "./database.ts";

/** Version 10 is the last that runs on Node 20. */
const PACKAGES = ["pg-boss@10.4.2", "pg@^8"];
const MINUTE = 60_000;
/** The ms from the launch to our first burst, and from each burst to the next. A runner's last read follows after 7 s. */
const PACE = { first: 20_000, between: 10_000 } as const;
const BURSTS = 3;
/** How long pg-boss gets to store the schedules, in ms. */
const ARMING = 20_000;
/** How long a start may take, in ms. */
export const STARTING = 300_000;

/** The members of one trial, which have all started. */
export interface Cluster {
  readonly server: Server;
  readonly members: readonly Rival[];
  readonly schedules: number;
}

/** How one trial starts a system and makes it fire. */
export interface Course {
  /** What its members need beside the server and the number of schedules. */
  readonly settings: object;
  /** Resolves once any schedule could fire. */
  settle(cluster: Cluster): Promise<void>;
  /** Returns the times of the bursts to come, and when the calls that follow them are over, in Unix ms. */
  arm(cluster: Cluster): Promise<{ readonly bursts: readonly number[]; readonly end: number }>;
}

/** A scheduler. */
export interface System {
  readonly name: string;
  /** Its module in `members/`. */
  readonly kind: "democracy" | "pg_boss";
  /** The sizes of its clusters. */
  readonly members: readonly number[];
  course(): Promise<Course>;
}

/** All systems. */
export const SYSTEMS: readonly System[] = [
  { name: "postgres(url)", kind: "democracy", members: [3, 1], course: () => ownCourse(false) },
  { name: "postgres(pool)", kind: "democracy", members: [3], course: () => ownCourse(true) },
  { name: "pg-boss", kind: "pg_boss", members: [3], course: () => Promise.resolve(BOSS_COURSE) },
];

/** Installs pg-boss and the driver. Resolves with a path from which `require` finds them. */
export async function installPackages(): Promise<string> {
  const folder = `${cacheHome()}/democracy-bench-schedules`;
  await Deno.mkdir(folder, { recursive: true });
  const { ok, stderr } = await capture(NPM, [...INSTALL, "--ignore-scripts", "--prefix", folder, ...PACKAGES]);
  if (!ok) throw new UnavailableError(`npm could not install pg-boss: ${stderr.trim()}`);
  return `${folder}/package.json`;
}

/** Fires in the first half of each minute from `first` on, which leaves the second half idle. */
async function ownCourse(isPooled: boolean): Promise<Course> {
  const { module } = await entriesFor("Node");
  const first = Math.ceil((Date.now() + PACE.first) / 1000) * 1000;
  const burstsFrom = (start: number): number[] => Array.from({ length: BURSTS }, (_, n) => start + n * PACE.between);
  const seconds = burstsFrom(first).map((at) => new Date(at).getUTCSeconds());
  return {
    settings: { module, isPooled, pattern: `${seconds.join(",")} * * * * *` },
    settle: untilRecordedAndLed,
    arm(): ReturnType<Course["arm"]> {
      const start = first + Math.ceil((Date.now() + 2000 - first) / MINUTE) * MINUTE;
      return Promise.resolve({ bursts: burstsFrom(start), end: start + BURSTS * PACE.between });
    },
  };
}

async function untilRecordedAndLed({ server, members, schedules }: Cluster): Promise<void> {
  const records = "SELECT count(*) FROM _democracy.democracy_witness WHERE key LIKE 'bench/jobs/%'";
  for (const end = Date.now() + STARTING; Date.now() < end; await sleep(100)) {
    const led = await Promise.all(members.map((member) => member.ask<number>("led")));
    if (led.reduce((sum, each) => sum + each) < schedules) continue;
    if (await numberFrom(server, records) === schedules) return;
  }
  throw new Error(`The schedules were not all recorded and led within ${STARTING} ms`);
}

/** It fires only at whole minutes. */
const BOSS_COURSE: Course = {
  settings: {},
  settle: () => Promise.resolve(),
  async arm({ members: [first] }): ReturnType<Course["arm"]> {
    const at = Math.ceil((Date.now() + ARMING) / MINUTE) * MINUTE;
    await first!.ask("arm", { at });
    return { bursts: [at], end: at + MINUTE };
  },
};
