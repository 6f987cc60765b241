/**
 * The steps that hold today's witnesses and jobs against a release's, and their planted breaks.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { assertFinds, install, type Project, withBreaks } from "./projects.ts";
import { ENDS, recordBreaks, type Scene, writeRecords } from "./records.ts";
import { RELEASES } from "./releases.ts";
import { CLIENTS, type Kind, KINDS, Stores, whyNo } from "./stores.ts";
import { holdTableStatements } from "./table_upgrade.ts";
import { witnessUpgradeBreaks } from "./witness_upgrade.ts";

/** Runs steps that mostly wait, so that they can run beside each other. */
type Beside = (name: string, fn: () => Promise<void>, kind?: Kind) => Promise<boolean>;

function besideIn({ step }: Deno.TestContext): Beside {
  return async (name, fn, kind) => {
    const missing = kind && await whyNo(kind);
    return await step({
      name: missing ? `${name} (skipped: ${missing})` : name,
      ignore: missing !== undefined,
      fn,
      sanitizeOps: false,
      sanitizeResources: false,
      sanitizeExit: false,
    });
  };
}

/** A release that has witnesses and jobs, and what it is held against. */
interface Recorder {
  readonly commit: string;
  readonly release: Project;
  readonly today: Project;
  readonly stores: Stores;
}

async function holdRecords(step: Beside, { commit, release, today, stores }: Recorder) {
  await Promise.all(
    KINDS.map((kind) =>
      step(`${commit}: its records in ${kind} open whole, and so do today's after a rollback`, async () => {
        const found = ENDS.map((end) => recordBreaks({ commit, kind, end }, stores, { today, release }));
        assertEquals((await Promise.all(found)).flat(), []);
      }, kind)
    ),
  );
}

/** A package that keeps its records in other places. */
const ELSEWHERE = [
  [/"democracy_witness"/gu, '"democracy_records"'],
  [/"democracy:"/gu, '"polis:"'],
  [/\/record-`/gu, "/text-`"],
  [/`\$\{words\}-/gu, "`${words}_"],
] as const;
/** A package that records one firing more than it has begun. */
const SKIPPING = [[/\.\.\.plan, since: at/gu, "$& + 1000"]] as const;

async function plantRecordBreaks(step: Beside, { commit, release, today, stores }: Recorder) {
  using elsewhere = withBreaks(today, ELSEWHERE);
  await Promise.all(KINDS.map((kind) =>
    step(`planted: another place for the records in ${kind}`, async () => {
      assertFinds(
        await recordBreaks({ commit, kind, end: "closed" }, stores, { today: elsewhere }),
        ...[/the lineage \w+ does not go on/u, /the token fell/u, /runOnce ran again/u, /the schedule went on at/u],
      );
    }, kind)
  ));
  await step("planted: a lost floor, clock, outage, entry or job's name, and a record that runs ahead", async () => {
    const breaksOf = async (kind: Kind, end: Scene["end"], edits: Parameters<typeof withBreaks>[1], more = {}) => {
      using broken = withBreaks(today, edits);
      return await recordBreaks({ commit, kind, end }, stores, { today: broken, ...more });
    };
    const forgetful = [
      [/\?\.floor\?\?0/gu, "&&0||0"],
      [/: formatNames\(\[\.\.\.names\]/gu, "$&.slice(-1)"],
      ...SKIPPING,
    ] as const;
    const hasty = [
      [/outage:[\w$]+\([\w$]+,"outage",Number\.isFinite\)/gu, "outage:3000"],
      [/(?<=\)\s*\+\s*1,\s*[\w$]+),\s*Math\.\s*floor\(\s*[\w$]+\)/gu, ""],
    ] as const;
    const found = await Promise.all([
      breaksOf("local", "closed", forgetful, { release }),
      breaksOf("kubernetes", "killed", hasty, { outage: 600_000 }),
      breaksOf("local", "killed", [[/\/\^member\\\./gu, "/^process\\."]], { patience: 8000 }),
    ]);
    assertFinds(found[0], /the token fell/u, /the list of jobs became/u, /after a rollback, the schedule went on at/u);
    assertFinds(found[1], /it led within the outage/u, /a token fell although/u);
    assertFinds(found[2], /the member does not lead/u);
  });
}

/** Upgrades a cluster to today's package, or to one with these edits, in which it must find all of `sought`. */
async function holdUpgrade(
  { release, today, stores }: Recorder,
  kind: Kind,
  edits: Parameters<typeof withBreaks>[1] = [],
  ...sought: RegExp[]
) {
  using broken = edits.length > 0 ? withBreaks(today, edits) : undefined;
  await using store = await stores.open(kind);
  const breaks = await witnessUpgradeBreaks(release, broken ?? today, store, sought);
  if (broken === undefined) assertEquals(breaks, []);
  else assertFinds(breaks, ...sought);
}

/** Runs the steps for each release that has witnesses and jobs. The first of them also meets the planted breaks. */
export async function holdAllRecords(t: Deno.TestContext): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const [today, stores, step] = [stack.use(await install(undefined, CLIENTS)), stack.use(new Stores()), besideIn(t)];
  const shared = await whyNo("postgres") === undefined ? "postgres" : "local";
  for (const [index, { commit }] of RELEASES.filter(({ hasRecords }) => hasRecords).entries()) {
    const recorder = { commit, release: stack.use(await install(commit, CLIENTS)), today, stores };
    for (const kind of KINDS) {
      for (const end of await whyNo(kind) === undefined ? ENDS : []) {
        const isNew = await writeRecords({ commit, kind, end }, recorder.release, stores);
        assert(!isNew || !Deno.env.has("CI"), `run this test on your machine, and commit the fixtures of ${commit}`);
      }
    }
    const upgrade = `${commit}: with ${shared}, an upgrade and the way back keep one leader, and each firing runs once`;
    const plantUpgradeBreaks = () =>
      step("planted: an upgrade to another place for the records, and to a schedule that skips", async () => {
        await holdUpgrade(
          recorder,
          shared,
          ELSEWHERE,
          /two leaders/u,
          /firing at \d+ ran twice/u,
          /runOnce ran twice/u,
        );
        await holdUpgrade(recorder, shared, SKIPPING, /was lost/u);
      });
    await Promise.all([
      step(upgrade, () => holdUpgrade(recorder, shared)),
      holdRecords(step, recorder).then(() => index === 0 ? plantRecordBreaks(step, recorder) : undefined),
      index === 0 && plantUpgradeBreaks(),
      commit === "0becef5" && step(
        `${commit}: the documented statements move its table, and let it use the new one`,
        () => holdTableStatements(recorder.release, today, stores),
        "postgres",
      ),
    ]);
  }
}
