/**
 * The schedulers that are compared, and when each of them fires.
 *
 * @module
 */

import { cacheHome } from "../../../support/base/cache.ts";
import { capture } from "../../../support/base/process.ts";
import type { Server } from "../../../support/harness/servers.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { INSTALL, NPM } from "../../../support/base/runtimes.ts";
import type { Effort } from "../effort.ts";
import { entriesFor } from "../peers/installs.ts";
import type { Rival } from "../peers/rival.ts";
import { UnavailableError } from "../unavailable.ts";
import { type Database, KV_CONNECT, MARIADB, MINIO, MONGODB, POSTGRES, REDIS } from "./database.ts";
import { type Leads, QUIET, untilRebalanced } from "./rebalancing.ts";

const PACKAGES = ["pg-boss@12.45.0", "pg", "ioredis", "mysql2", "mongodb", "@aws-sdk/client-s3", "@deno/kv"];
const MINUTE = 60_000;
/**
 * The ms that the start and the rebalancing are expected to take, and those from each burst to the next. A runner's last read follows after 7 s at most.
 */
const PACE = { first: 20_000, perSchedule: 4, between: 10_000 } as const;
const BURSTS = 3;
/** The minutes in which our schedules fire, which is more than the longest start and rebalancing. */
const FIRING_MINUTES = 15;
/** How long pg-boss gets to store the schedules, in ms. */
const ARMING = 20_000;
/** How long a start may take, and the rebalancing after it, in ms. */
export const STARTING = 300_000;

/** The members of one trial, which have all started. */
export interface Cluster {
  readonly database: Database;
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
  /** Resolves once the leads have stopped moving, with the time of the last move. Absent if a system has no leads. */
  rebalance?(cluster: Cluster): Promise<number>;
  /** Returns the times of the bursts to come, and when the calls that follow them are over, in Unix ms. */
  arm(cluster: Cluster): Promise<{ readonly bursts: readonly number[]; readonly end: number }>;
}

/** A scheduler. */
export interface System {
  readonly name: string;
  /** Its module in `members/`. */
  readonly kind: "democracy" | "pg_boss";
  readonly database: Database;
  /** The sizes of its clusters, and their numbers of schedules. */
  readonly members: readonly number[];
  readonly counts: readonly number[];
  course(schedules: number, effort: Effort): Course | Promise<Course>;
}

const USUAL = { kind: "democracy", database: POSTGRES, members: [3], counts: [100, 1000], course: ownCourse } as const;

/** All systems. */
export const SYSTEMS: readonly System[] = [
  { ...USUAL, name: "postgres(url)", members: [3, 1], counts: [100, 1000, 10_000] },
  { ...USUAL, name: "postgres(pool)", counts: [1000], course: (...given) => ownCourse(...given, true) },
  { ...USUAL, name: "redis(url)", counts: [1000], database: REDIS },
  { ...USUAL, name: "mysql(url)", counts: [1000], database: MARIADB },
  { ...USUAL, name: "mongodb(url)", counts: [100], database: MONGODB },
  { ...USUAL, name: "s3(url)", counts: [100], database: MINIO },
  { ...USUAL, name: "denoKv(url)", counts: [100], database: KV_CONNECT },
  { ...USUAL, name: "pg-boss", kind: "pg_boss", course: bossCourse },
];

/** Installs pg-boss and the drivers. Resolves with a path from which `require` finds them. */
export async function installPackages(): Promise<string> {
  const folder = `${cacheHome()}/democracy-bench-schedules`;
  await Deno.mkdir(folder, { recursive: true });
  const { ok, stderr } = await capture(NPM, [...INSTALL, "--ignore-scripts", "--prefix", folder, ...PACKAGES]);
  if (!ok) throw new UnavailableError(`npm could not install pg-boss and the drivers: ${stderr.trim()}`);
  return `${folder}/package.json`;
}

/**
 * Fires for half of each minute from `first` on, which leaves the other half idle. If the rebalancing has not ended by
 * then, the bursts of a later minute are measured.
 */
async function ownCourse(schedules: number, effort: Effort, isPooled = false): Promise<Course> {
  const { module } = await entriesFor("Node");
  const quiet = effort.ms(QUIET);
  const first = firstBurstFrom(Date.now() + PACE.first + PACE.perSchedule * schedules + quiet);
  const burstsFrom = (start: number): number[] => Array.from({ length: BURSTS }, (_, n) => start + n * PACE.between);
  const seconds = burstsFrom(first).map((at) => new Date(at).getUTCSeconds());
  const minutes = Array.from({ length: FIRING_MINUTES }, (_, n) => new Date(first + n * MINUTE).getUTCMinutes());
  return {
    settings: { module, isPooled, pattern: `${seconds.join(",")} ${minutes.join(",")} * * * *` },
    settle: untilRecordedAndLed,
    rebalance({ members }): Promise<number> {
      const look = (): Promise<Leads[]> => Promise.all(members.map(leadsOf));
      return untilRebalanced({ schedules, quiet, within: STARTING, look, now: Date.now, sleep });
    },
    arm(): ReturnType<Course["arm"]> {
      const start = first + Math.max(0, Math.ceil((Date.now() + 2000 - first) / MINUTE)) * MINUTE;
      return Promise.resolve({ bursts: burstsFrom(start), end: start + BURSTS * PACE.between });
    },
  };
}

/** Returns the next whole second whose minute has room for all bursts. Otherwise the pattern would fire before it. */
function firstBurstFrom(time: number): number {
  const second = Math.ceil(time / 1000) * 1000;
  const fits = second % MINUTE + (BURSTS - 1) * PACE.between < MINUTE;
  return fits ? second : Math.ceil(second / MINUTE) * MINUTE;
}

async function leadsOf(member: Rival): Promise<Leads> {
  const { led, elected } = await member.ask<Leads>("counts");
  return { led, elected };
}

/** Returns the members' total of one of their counts. */
export async function sumOf(
  members: readonly Rival[],
  count: "runs" | "calls" | "answers" | "records" | "led" | "elected",
): Promise<number> {
  const counts = await Promise.all(members.map((member) => member.ask<Record<typeof count, number>>("counts")));
  return counts.reduce((sum, each) => sum + each[count], 0);
}

async function untilRecordedAndLed({ members, schedules }: Cluster): Promise<void> {
  for (const end = Date.now() + STARTING; Date.now() < end; await sleep(100)) {
    if (await sumOf(members, "records") >= schedules && await sumOf(members, "led") >= schedules) return;
  }
  throw new Error(`The schedules were not all recorded and led within ${STARTING} ms`);
}

/** It fires only at whole minutes. */
function bossCourse(): Course {
  return {
    settings: {},
    settle: () => Promise.resolve(),
    async arm({ members: [first] }): ReturnType<Course["arm"]> {
      const at = Math.ceil((Date.now() + ARMING) / MINUTE) * MINUTE;
      await first!.ask("arm", { at });
      return { bursts: [at], end: at + MINUTE };
    },
  };
}
