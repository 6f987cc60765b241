/**
 * Opens the records of the witness and of jobs that a release left in each kind of store.
 *
 * @module
 */

import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { freeAddresses } from "../support/harness/addresses.ts";
import { until } from "../support/harness/waiting.ts";
import type { Project } from "./projects.ts";
import { type Firing, PERIOD, RecordedMember, type Settings } from "./recorded_member.ts";
import { folderOf } from "./stored.ts";
import { type Contents, type Kind, recordsIn, type Store, type Stores } from "./stores.ts";

/** How the release's member ended: by `close()`, or by SIGKILL in the middle of a firing. */
export const ENDS = ["closed", "killed"] as const;

/** One fixture. */
export interface Scene {
  readonly commit: string;
  readonly kind: Kind;
  readonly end: typeof ENDS[number];
}

/** A store's contents, and the last token and firing of the member that left them. */
interface Left {
  readonly token: number;
  readonly firing: Omit<Firing, "at">;
  readonly contents: Contents;
}

const MEMBER = { cluster: "billing", timeout: 1000, outage: 3000, isolation: "none" };
/** Later members send datagrams to the recorded voter, so its port lies below those that other tests use. */
const RECORDED_PORT = 19_412;
/** A recorded outage that a later member must wait for although its own is shorter, and one that no test outlasts. */
const OUTAGE = { silent: 6000, endless: 600_000 };
/** A clock is this far behind, in ms, so that only the record keeps tokens from falling. */
const BEHIND = 60_000;
/** The number of firings that fall between two members. */
const MISSED = 3;
const PATIENCE = 60_000;

function pathOf({ commit, kind, end }: Scene): string {
  return `${folderOf(commit)}/records/${kind}_${end}.json`;
}

/** Whether nothing in the store shows that the recorded voter has ended. The entries of `local()` do. */
function isSilent({ kind, end }: Scene): boolean {
  return end === "killed" && kind !== "local";
}

/** Waits until the member has led, is past its migration, and has begun that many firings. */
async function untilDone(member: RecordedMember, firings: number, patience = PATIENCE): Promise<void> {
  const isDone = (): boolean =>
    member.said("begin").length > 0 && member.said("migrated").length > 0 && member.said("firing").length >= firings;
  await until("it is done", () => isDone() || member.isOver, patience).catch(() => {});
  if (!isDone()) throw new Error(`the member does not lead and run its jobs: ${member.report}`);
}

async function leftBy(member: RecordedMember, store: Store): Promise<Left> {
  const { due, attempt, token } = member.said("firing").at(-1)!;
  return { token: member.said("begin").at(-1)!.token, firing: { due, attempt, token }, contents: await store.read() };
}

/** Has the release write a fixture unless it exists. Returns whether it did. Only one call may run at a time. */
export async function writeRecords(scene: Scene, release: Project, stores: Stores): Promise<boolean> {
  if (existsSync(pathOf(scene))) return false;
  const isKilled = scene.end === "killed";
  await using store = await stores.open(scene.kind);
  await using member = new RecordedMember(release, store, {
    ...MEMBER,
    id: "release",
    port: RECORDED_PORT,
    tick: { takes: 0, hangsAt: isKilled ? 2 : undefined },
    // Redis is patient by default, so its first start would wait for this outage.
    outage: isSilent(scene) ? OUTAGE.silent : OUTAGE.endless,
    patient: false,
  });
  await untilDone(member, 2);
  await member.end(isKilled ? "SIGKILL" : "SIGTERM");
  mkdirSync(dirname(pathOf(scene)), { recursive: true });
  await Deno.writeTextFile(pathOf(scene), `${JSON.stringify(await leftBy(member, store), null, 2)}\n`);
  return true;
}

/** Runs a member until it is done, and closes it. */
async function visit(project: Project, store: Store, settings: Partial<Settings>, patience?: number) {
  const port = Number((await freeAddresses(1))[0]!.split(":")[1]);
  await using member = new RecordedMember(project, store, { ...MEMBER, port, ...settings });
  await untilDone(member, settings.tick === undefined ? 0 : MISSED, patience);
  await member.end("SIGTERM");
  return member;
}

/** Runs a member whose clock is behind the last token. It has no schedule, which would wait for the clock. */
async function tokenBreaks(project: Project, store: Store, before: Left): Promise<string[]> {
  const member = await visit(project, store, { wall: before.token - BEHIND });
  const { token } = member.said("begin")[0]!;
  return token > before.token ? [] : [`the token fell from ${before.token} to ${token}`];
}

/** Runs a member that starts some firings later. */
async function goOn(project: Project, store: Store, before: Left, patience?: number) {
  const wall = before.firing.due + (MISSED + 0.5) * PERIOD;
  const newJob = `migration-${wall}`;
  const member = await visit(project, store, { wall, newJob, tick: { takes: 0 } }, patience);
  const after = await leftBy(member, store);
  const [{ token, waited }, first] = [member.said("begin")[0]!, member.said("firing")[0]!];
  const [old] = recordsIn(before.contents, "democracy-witness");
  const isKept = recordsIn(after.contents, "democracy-witness")
    .some(({ lineage, version }) => lineage === old!.lineage && Number(version) > Number(old!.version));
  const wasCutOff = recordsIn(before.contents, "democracy-job")
    .some(({ plan, last }) => plan !== null && Object(last).outcome !== "succeeded");
  const due = before.firing.due + (wasCutOff ? 0 : PERIOD);
  const isNext = first.due === due && (!wasCutOff || first.attempt > before.firing.attempt);
  const namesIn = ({ contents }: Left) => recordsIn(contents, "democracy-jobs").flatMap(({ names }) => names);
  const isListed = [...namesIn(before), newJob].every((name) => namesIn(after).includes(name));
  const breaks = [
    ...isKept ? [] : [`the lineage ${old!.lineage} does not go on`],
    ...token > before.token && first.token >= before.firing.token ? [] : ["a token fell although the clock went on"],
    ...member.said("migration").length === 0 ? [] : ["the finished runOnce ran again"],
    ...isNext ? [] : [`the schedule went on at ${first.due} in attempt ${first.attempt}, and not at ${due}`],
    ...isListed ? [] : [`the list of jobs became ${namesIn(after)}`],
  ];
  return { after, waited, breaks };
}

/** Who opens a fixture. */
export interface Visitors {
  readonly today: Project;
  /** Opens the store after today's package. */
  readonly release?: Project;
  /** The ms in which today's member must be done. */
  readonly patience?: number;
  /** Replaces the recorded outage of a silent voter, in ms. */
  readonly outage?: number;
}

/** Returns what today's package loses of a fixture, and what the release then loses of today's writes. */
export async function recordBreaks(
  scene: Scene,
  stores: Stores,
  { today, release, patience, outage = OUTAGE.silent }: Visitors,
): Promise<string[]> {
  const text = await Deno.readTextFile(pathOf(scene));
  const fixture: Left = JSON.parse(text.replaceAll(`outage\\":${OUTAGE.silent},`, `outage\\":${outage},`));
  await using store = await stores.open(scene.kind, fixture.contents);
  const found: string[] = [];
  try {
    // After a kill, tokens rest on the clocks.
    if (scene.end === "closed") {
      await using copy = await stores.open(scene.kind, fixture.contents);
      found.push(...await tokenBreaks(today, copy, fixture));
    }
    const { after, waited, breaks } = await goOn(today, store, fixture, patience);
    found.push(...breaks);
    if (isSilent(scene) && waited < outage) found.push("it led within the outage of a voter that may still lead");
    if (release !== undefined) {
      found.push(...(await goOn(release, store, after)).breaks.map((text) => `after a rollback, ${text}`));
    }
  } catch (error) {
    found.push(String(error));
  }
  return found.map((text) => `${scene.kind}, ${scene.end}: ${text}`);
}
