/**
 * A scene: one fault, its outcome, and the properties that must hold.
 *
 * @module
 */

import { assertEquals, assertGreater } from "@std/assert";
import { countHappenings } from "../../../support/harness/stand.ts";
import type { ClusterRecord } from "../../../support/harness/process_cluster.ts";
import { table } from "../../../support/harness/table.ts";
import { leadershipsOf } from "./record.ts";
import { type NamespacedMembers, TIMING } from "./namespaced_members.ts";

/** The outcome of a scene. */
export interface Outcome {
  /** The leaders before and after the fault. */
  readonly leaders: string;
  /** The time at which the fault hit the leader, and that leader's id. */
  readonly struck?: { readonly at: number; readonly id: string };
  /** Members that were stopped for a while. */
  readonly stopped?: readonly string[];
  /** Time from the end of the fault until all members agree, in ms. */
  readonly healing?: number;
  readonly remark?: string;
  /** Asserts the properties that must hold under any machine load. */
  always?(record: ClusterRecord): void;
  /** Asserts the properties that must hold unless the machine stalled for a large part of a lease. */
  usually?(record: ClusterRecord): void;
}

/** A fault scenario. */
export interface Scene {
  readonly name: string;
  /** Whether its members elect without a majority, so that there may be several leaders. */
  readonly plain?: boolean;
  /** Whether another scene has the same kind of fault, so that this one runs only at night. */
  readonly isVariant?: boolean;
  play(stage: NamespacedMembers): Promise<Outcome>;
}

/** The measurements of a scene. */
export interface Report {
  /** The scene's row in the table. */
  readonly row: readonly string[];
  /** The number of `isLeader()` samples. */
  readonly answers: number;
  /** The longest gap between two samples of a member that the scene did not stop, in ms. */
  readonly stall: number;
}

/** The names of the table's columns. */
const COLUMNS: readonly string[] = [
  "fault",
  "leader",
  "failover ms",
  "healing ms",
  "two led ms",
  "least gap ms",
  "elections",
  "removals",
  "doubts",
  "remark",
];

/**
 * Returns the shortest gap between one leader's last true sample and the next leader's first. Returns Infinity if there
 * was only one leader.
 */
function leastGap(record: ClusterRecord): number {
  const leaderships = leadershipsOf(record);
  return Math.min(Infinity, ...leaderships.slice(1).map(({ from }, index) => from - (leaderships[index]?.to ?? from)));
}

/** Asserts that leaders never overlap and that tokens strictly increase. */
function assertSafe(record: ClusterRecord): void {
  const leaderships = leadershipsOf(record);
  const story = Deno.inspect(leaderships);
  assertEquals(record.contradiction, { ms: 0, pairs: 0 }, story);
  const tokens = leaderships.map(({ token }) => token);
  for (const [index, token] of tokens.slice(1).entries()) assertGreater(token, tokens[index] ?? Infinity, story);
}

/** Asserts that every member was sampled and none reported an error. */
function assertCalm(record: ClusterRecord): void {
  for (const [id, { samples, happenings }] of record.members) {
    assertGreater(samples, 0, id);
    assertEquals(happenings.filter(({ type }) => type === "error"), [], id);
  }
}

/** Returns the longest stall of any member that the scene did not stop, in ms. */
function longestStall(record: ClusterRecord, stopped: readonly string[] = []): number {
  const stalls = [...record.members].filter(([id]) => !stopped.includes(id)).flatMap(([, member]) => [
    member.longestGap,
    ...member.firstAnswers.map(({ pause }) => pause),
  ]);
  return Math.max(0, ...stalls);
}

/** Returns the time in ms from the fault until another member first led, or Infinity if none did. */
function failover(record: ClusterRecord, { struck }: Outcome): number {
  if (struck === undefined) return Infinity;
  const next = record.beliefs.filter(({ member, from }) => member !== struck.id && from >= struck.at);
  return Math.min(Infinity, ...next.map(({ from }) => from - struck.at));
}

function digits(ms: number | undefined): string {
  return ms === undefined || !Number.isFinite(ms) ? "" : ms.toFixed(0);
}

/** Formats the reports as a human-readable summary. */
export function summary(reports: readonly Report[]): string {
  const answers = reports.reduce((total, report) => total + report.answers, 0);
  const stall = Math.max(0, ...reports.map((report) => report.stall));
  return [
    ...table(COLUMNS, reports.map(({ row }) => row)),
    `doubts: how often a leader's isLeader() was briefly false`,
    `${answers} samples of isLeader(), at most ${stall.toFixed(1)} ms apart per member`,
  ].join("\n");
}

/** Plays a scene and checks its outcome. */
export async function perform(scene: Scene, stage: NamespacedMembers): Promise<Report> {
  const outcome = await scene.play(stage);
  const record = await stage.cluster.record();
  assertCalm(record);
  if (!scene.plain) assertSafe(record);
  outcome.always?.(record);
  const stall = longestStall(record, outcome.stopped);
  if (stall < TIMING.timeout / 2) outcome.usually?.(record);
  else console.log(`${scene.name}: a process got no CPU time for ${digits(stall)} ms; only safety was judged`);
  const row = [
    scene.name,
    outcome.leaders,
    digits(failover(record, outcome)),
    digits(outcome.healing),
    record.contradiction.ms.toFixed(1),
    scene.plain ? "" : digits(leastGap(record)),
    String(countHappenings(record, "elected")),
    String(countHappenings(record, "removed")),
    String(leadershipsOf(record).reduce((total, { doubts }) => total + doubts, 0)),
    outcome.remark ?? "",
  ];
  const answers = [...record.members.values()].reduce((total, { samples }) => total + samples, 0);
  return { row, answers, stall };
}
