/**
 * Opens the records of the witness and of jobs that a release left in each kind of store.
 *
 * @module
 */

import { freeAddresses } from "../../../support/harness/addresses.ts";
import { until } from "../../../support/harness/waiting.ts";
import { readFixture, writeFixture } from "./fixtures.ts";
import { POLL, type Project, type Visitors } from "./projects.ts";
import { type Firing, PERIOD, RecordedMember, type Settings } from "./recorded_member.ts";
import type { Kind, Release } from "../../../scripts/release/releases.ts";
import { type Contents, recordsIn, type Store, type Stores } from "./stores.ts";

/** One fixture. */
export interface Scene {
  readonly commit: string;
  readonly kind: Kind;
  /** By `close()`, or by SIGKILL in a firing under the election's lease, or in one under a lease in the record. */
  readonly end: "closed" | "killed" | "leased";
}

/** A store's contents, and the last token and firing of the member that left them. */
interface Left {
  readonly token: number;
  readonly firing: Omit<Firing, "at">;
  readonly contents: Contents;
}

/** Its outage must stay well below the one in the fixtures, and spans at least three timeouts. So the lease is short. */
const MEMBER = { cluster: "billing", timeout: 1000, outage: 3000, isolation: "none" };
/** Later members send datagrams to the recorded voter, so its port lies below those that other tests use. */
const RECORDED_PORT = 19_412;
/** A recorded outage that a later member must wait for although its own is shorter, and one that no test outlasts. */
const OUTAGE = { silent: 6000, endless: 600_000 };
/** A clock is this far behind, in ms, so that only the record keeps tokens from falling. */
const BEHIND = 60_000;
/** The number of firings that fall between two members. */
const MISSED = 3;
/** A history with fewer runs has dropped none. */
const KEPT_RUNS = 10;
const PATIENCE = 60_000;

/** Returns the fixtures of a release's records. */
export function scenesOf({ commit, stores = [], hasJobControl }: Release): Scene[] {
  const ends = [...hasJobControl ? ["leased"] as const : [], "killed", "closed"] as const;
  return stores.flatMap((kind) => ends.map((end) => ({ commit, kind, end })));
}

export function fixtureOf({ kind, end }: Scene): string {
  return `records/${kind}_${end}.json`;
}

/** Whether nothing in the store shows that the recorded voter has ended. The entries of `local()` do. */
function isSilent({ kind, end }: Scene): boolean {
  return end !== "closed" && kind !== "local";
}

/** Waits until the member has led, is past its migration, and has begun that many firings. */
async function untilDone(member: RecordedMember, firings: number): Promise<void> {
  const isDone = (): boolean =>
    member.said("begin").length > 0 && member.said("migrated").length > 0 && member.said("firing").length >= firings;
  await until("it is done", () => isDone() || member.isOver, PATIENCE, POLL).catch(() => {});
  if (!isDone()) throw new Error(`the member does not lead and run its jobs: ${member.report}`);
}

async function leftBy(member: RecordedMember, store: Store, runner = member): Promise<Left> {
  const { due, attempt, token } = runner.said("firing").at(-1)!;
  return { token: member.said("begin").at(-1)!.token, firing: { due, attempt, token }, contents: await store.read() };
}

/** Has the release write a fixture. Only one call may run at a time. */
export async function writeRecords(scene: Scene, release: Project, stores: Stores): Promise<void> {
  const { commit, kind, end } = scene;
  await using store = await stores.open(kind);
  // Redis is patient by default, so its first start would wait for this outage.
  const common = { ...MEMBER, outage: isSilent(scene) ? OUTAGE.silent : OUTAGE.endless, patient: false };
  const tick = { takes: 0, hangsAt: { closed: undefined, killed: 2, leased: 1 }[end] };
  const startSecond = (more = {}) =>
    new RecordedMember(release, store, { ...common, id: "second", port: RECORDED_PORT + 1, ...more });
  await using member = new RecordedMember(release, store, {
    ...common,
    id: "release",
    port: RECORDED_PORT,
    tick: end === "leased" ? undefined : tick,
    pauses: true,
  });
  await untilDone(member, end === "leased" ? 0 : 2);
  if (end === "closed" && kind !== "kubernetes") {
    await using newcomer = startSecond();
    await until("it is admitted", () => newcomer.view?.leader === "release", PATIENCE);
    await newcomer.end("SIGTERM");
  }
  // While the only voter stands still, a runner can have no lease but one in the record.
  if (end === "leased") member.signal("SIGSTOP");
  await using runner = end === "leased" ? startSecond({ tick }) : member;
  await until("it fires", () => runner.said("firing").length > 0, PATIENCE);
  for (const each of [runner, member]) await each.end(end === "closed" ? "SIGTERM" : "SIGKILL");
  writeFixture(commit, fixtureOf(scene), await leftBy(member, store, runner));
}

/** Members load one at a time, or dozens would stall each other and the tests beside them. */
let loading: Promise<unknown> = Promise.resolve();

/** Runs a member until it is done, and closes it. */
async function visit(project: Project, store: Store, settings: Partial<Settings>): Promise<RecordedMember> {
  await using member = await (loading = loading.then(async () => {
    const port = Number((await freeAddresses(1))[0]!.split(":")[1]);
    const member = new RecordedMember(project, store, { ...MEMBER, port, ...settings });
    await until("it has loaded", () => member.lines.length > 0 || member.isOver, PATIENCE, POLL).catch(() => {});
    return member;
  }));
  await untilDone(member, settings.tick === undefined ? 0 : MISSED);
  if (await member.end("SIGTERM") !== 0) throw new Error(`the member fails as it closes: ${member.report}`);
  return member;
}

/** Returns what a member that has also run `newJob` has lost of the records. */
export function judgeVisit(before: Left, after: Left, member: RecordedMember, newJob: string): string[] {
  const [{ token }, first] = [member.said("begin")[0]!, member.said("firing")[0]!];
  const stored = (format: string) => recordsIn(before.contents, format);
  const [old] = stored("democracy-witness");
  const isKept = recordsIn(after.contents, "democracy-witness")
    .some(({ lineage, version }) => lineage === old!.lineage && Number(version) > Number(old!.version));
  const cutOff = stored("democracy-job").find(({ plan, last }) => plan && last && Object(last).outcome !== "succeeded");
  const due = before.firing.due + (cutOff ? 0 : PERIOD);
  const isNext = first.due === due && (!cutOff || first.attempt > before.firing.attempt);
  const { duration = 0, leaderWaits = duration } = Object(cutOff?.lease);
  const namesIn = ({ contents }: Left) => recordsIn(contents, "democracy-jobs").flatMap(({ names }) => names);
  const isListed = [...namesIn(before), newJob].every((name) => namesIn(after).includes(name));
  const breaks = [
    ...isKept ? [] : [`the lineage ${old!.lineage} does not go on`],
    ...token > before.token && first.token >= before.firing.token ? [] : ["a token fell although the clock went on"],
    ...member.said("migration").length === 0 ? [] : ["the finished runOnce ran again"],
    ...isNext ? [] : [`the schedule went on at ${first.due} in attempt ${first.attempt}, and not at ${due}`],
    ...first.waited >= leaderWaits ? [] : ["the schedule went on within the lease in its record"],
    ...isListed ? [] : [`the list of jobs became ${namesIn(after)}`],
  ];
  const commands = stored("democracy-commands").flatMap(({ entries }) => entries).map(Object);
  if (commands.length === 0) return breaks;
  const { paused, history } = member.said("control")[0]!;
  const runs = stored("democracy-history").flatMap(({ runs }) => runs).map(Object).filter(({ at }) => at !== null);
  const hasRuns = history.length >= KEPT_RUNS || runs.every(({ startedAt }) => history.includes(startedAt));
  return [
    ...breaks,
    ...commands.every(({ name }) => paused.includes(name)) ? [] : ["a pause has ended"],
    ...hasRuns ? [] : ["the history has lost a run"],
  ];
}

/** Runs a member that starts some firings later. */
async function goOn(project: Project, store: Store, before: Left) {
  const wall = before.firing.due + (MISSED + 0.5) * PERIOD;
  const newJob = `migration-${wall}`;
  const member = await visit(project, store, { wall, newJob, tick: { takes: 0 } });
  const after = await leftBy(member, store);
  return { after, waited: member.said("begin")[0]!.waited, breaks: judgeVisit(before, after, member, newJob) };
}

/** Returns what today's package loses of a fixture, and what a given `release` then loses of today's writes. */
export async function recordBreaks(
  scene: Scene,
  stores: Stores,
  { today, release }: Visitors,
): Promise<string[]> {
  const fixture = readFixture<Left>(scene.commit, fixtureOf(scene));
  await using store = await stores.open(scene.kind, fixture.contents);
  const found: string[] = [];
  try {
    // After a kill, tokens rest on the clocks.
    if (scene.end === "closed") {
      await using copy = await stores.open(scene.kind, fixture.contents);
      // It has no schedule, which would wait for the clock.
      const { token } = (await visit(today, copy, { wall: fixture.token - BEHIND })).said("begin")[0]!;
      if (token <= fixture.token) found.push(`the token fell from ${fixture.token} to ${token}`);
    }
    const { after, waited, breaks } = await goOn(today, store, fixture);
    found.push(...breaks);
    if (isSilent(scene) && waited < OUTAGE.silent) {
      found.push("it led within the outage of a voter that may still lead");
    }
    // Once the lease is over, the records are like those after any kill.
    if (release !== undefined && scene.end !== "leased") {
      found.push(...(await goOn(release, store, after)).breaks.map((text) => `after a rollback, ${text}`));
    }
  } catch (error) {
    found.push(String(error));
  }
  return found.map((text) => `${scene.kind}, ${scene.end}: ${text}`);
}
