/**
 * A rolling upgrade of three processes that have a witness and run a schedule, and the way back.
 *
 * @module
 */

import { freeAddresses } from "../../../support/harness/addresses.ts";
import { QUICK } from "../../../support/harness/members.ts";
import { until } from "../../../support/harness/waiting.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { POLL, type Project } from "./projects.ts";
import { type Firing, PERIOD, RecordedMember } from "./recorded_member.ts";
import type { Store } from "./stores.ts";
import { type Edge, judge } from "./upgrade.ts";

const SIZE = 3;
/** Each package has its own default `outage`. The work is long, so that hand-overs meet it. */
const MEMBER = { ...QUICK, cluster: "billing", tick: { takes: PERIOD / 2 } };
const PATIENCE = 60_000;

/** Returns each firing that was lost or doubled, or whose token fell. After a stall, a further attempt is in order. */
export function judgeFirings(firings: readonly Firing[], hasStalled = false): string[] {
  const inOrder = firings.toSorted((one, other) => one.due - other.due || one.at - other.at);
  return inOrder.slice(1).flatMap(({ due, attempt, token }, index) => {
    const before = inOrder[index]!;
    const isExcused = hasStalled && attempt !== before.attempt;
    return [
      ...due > before.due + PERIOD ? [`the firing at ${before.due + PERIOD} was lost`] : [],
      ...due === before.due && !isExcused ? [`the firing at ${due} ran twice`] : [],
      ...due > before.due && token < before.token ? [`the token of the firing at ${due} fell`] : [],
    ];
  });
}

/** Work stops if the lease seems to be over, and begins again if it was renewed at the last moment. That is one leadership. */
function edgesOf(member: RecordedMember): Edge[] {
  const [begins, ends] = [member.said("begin"), member.said("end")];
  return [
    ...begins.filter(({ token }, index) => token !== begins[index - 1]?.token),
    ...ends.filter(({ token }, index) => token !== begins[index + 1]?.token),
  ];
}

/** Returns what went wrong, by what these members have said. */
export function breaksAmong(members: readonly RecordedMember[]): string[] {
  const all = <Type extends Parameters<RecordedMember["said"]>[0]>(type: Type) =>
    members.flatMap((member) => member.said(type));
  const [migrations, hasStalled] = [all("migration"), all("stall").length > 0];
  return [
    ...judge(members.flatMap(edgesOf)),
    ...judgeFirings(all("firing"), hasStalled),
    ...migrations.length > (hasStalled ? new Set(migrations.map(({ attempt }) => attempt)).size : 1)
      ? ["runOnce ran twice"]
      : [],
  ];
}

/** Whether these members are the voters, agree on a leader, and are past the migration. */
function agree(members: readonly RecordedMember[]): boolean {
  const sources = String(members.map(({ source }) => source).sort());
  const leader = members[0]!.view?.leader;
  return leader !== undefined && members.every((member) => {
    const { view } = member;
    return view?.isReady && view.leader === leader && view.members === members.length &&
      String(view.voters.toSorted()) === sources && member.said("migrated").length > 0;
  });
}

/** Returns what went wrong. */
export async function witnessUpgradeBreaks(
  release: Project,
  today: Project,
  store: Store,
): Promise<string[]> {
  // The processes of one user on one machine share it.
  using home = temporaryFolder();
  await using all = new AsyncDisposableStack();
  const started: RecordedMember[] = [];
  const start = async (project: Project): Promise<RecordedMember> => {
    const port = Number((await freeAddresses(1))[0]!.split(":")[1]);
    const settings = { ...MEMBER, port, id: `m${started.length}` };
    started.push(all.use(new RecordedMember(project, store, settings, { HOME: home.cwd })));
    return started.at(-1)!;
  };
  const members: RecordedMember[] = [];
  const wait = (what: string, isSo: () => boolean) => until(what, isSo, PATIENCE, POLL);
  const settle = async (step: string): Promise<void> => {
    await wait(`all agree after ${step}`, () => agree(members));
    const now = Date.now();
    const hasFired = (member: RecordedMember): boolean => member.said("firing").some(({ due }) => due > now);
    await wait(`the schedule fires after ${step}`, () => members.some(hasFired));
  };
  const stalls: string[] = [];
  try {
    while (members.length < SIZE) members.push(await start(release));
    await settle("the start");
    for (const [way, project] of [["upgrade", today], ["rollback", release]] as const) {
      for (let index = 0; index < SIZE; index++) {
        const leaving = members[index]!;
        leaving.signal("SIGTERM");
        await wait(`member ${index} has left in the ${way}`, () => leaving.isOver);
        members[index] = await start(project);
        await settle(`the ${way} of member ${index}`);
      }
    }
  } catch (error) {
    stalls.push(`${error}\n${members.map(({ report }) => report).join("\n")}`);
  }
  // Only then is all their output here.
  await Promise.all(started.map((member) => member.end(stalls.length > 0 ? "SIGKILL" : "SIGTERM")));
  const leaders = started.filter((member) => member.said("begin").length > 0).length;
  if (leaders < 3) stalls.push(`only ${leaders} members led, so the lead did not pass to today's package and back`);
  return [...stalls, ...breaksAmong(started)];
}
