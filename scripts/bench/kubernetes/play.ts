/**
 * `play.ts PROGRAMS ARGUMENT...`: plays the scenes in a sandbox, and prints their tables.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import { Fleet } from "../../../support/kubernetes/pods/fleet.ts";
import { overlaps } from "../../../support/kubernetes/pods/pod.ts";
import type { Programs } from "../../../support/kubernetes/pods/programs.ts";
import { clientGoPods, democracyPods } from "../../../support/kubernetes/pods/templates.ts";
import { markdown } from "../recovery/report.ts";
import { parseKubernetesArguments } from "./arguments.ts";
import { AuditLog } from "./audit_log.ts";
import { FAULTS } from "./faults.ts";
import { LOAD } from "./load.ts";
import { type Figures, type Scene, settle, type Table, TITLES } from "./scene.ts";

/** A scene at one size. */
interface Turn {
  readonly scene: Scene;
  readonly size: number;
  /** The figures of each system, or undefined where it failed. */
  results: readonly (Figures | undefined)[];
}

const SYSTEMS = ["democracy", "client-go"] as const;
/** The time between the first turns, in ms. It also keeps their faults apart. */
const STAGGER = 4000;
/** The readiness probe's period, in s. The table of readiness leaves out scenes with only shorter gaps. */
const NOTICEABLE = 1;

const programs: Programs = JSON.parse(Deno.args[0]!);
const { effort, scenes, sizes, jobs } = parseKubernetesArguments(Deno.args.slice(1));
const logs = `${effort.out}/bench_kubernetes`;
const audit = new AuditLog();
const plane = await ControlPlane.start(programs, audit.flags);

async function play({ scene, size }: Turn, system: typeof SYSTEMS[number]): Promise<Figures | undefined> {
  const name = `${scene.name}-${size}-${system}`;
  await using fleet = await Fleet.create(plane);
  try {
    const template = system === "client-go"
      ? await clientGoPods(fleet, "leases", { releaseOnCancel: true })
      : await democracyPods(fleet, programs, {}, { APPLICATION: scene.application ?? "" });
    const stage = { fleet, template, size, effort, audit };
    await (scene.prepare ?? settle)(stage);
    const figures = await scene.measure(stage);
    const leads = fleet.spansOf(template).filter(({ what }) => what === "lead");
    const [overlap] = overlaps(leads, leads);
    if (overlap !== undefined) throw new Error(`Two leaders: ${overlap}`);
    const told = Object.entries(figures).map(([table, row]) => `${table} ${row.map(rounded).join(", ")}`);
    console.log(`${name}: ${told.join("; ")}`);
    return figures;
  } catch (error) {
    console.log(`${name}: FAILED: ${error}`);
    return undefined;
  } finally {
    await Deno.writeTextFile(`${logs}/${name}.log`, fleet.log.join("\n"));
  }
}

async function playAll(turns: readonly Turn[]): Promise<void> {
  // The longest turns start first: those of the load, and then the last faults.
  const order = [...LOAD, ...FAULTS.toReversed()];
  const waiting = turns.toSorted((one, other) => order.indexOf(one.scene) - order.indexOf(other.scene)).values();
  await Promise.all(Array.from({ length: Math.min(jobs, turns.length) }, async (_, lane) => {
    await sleep(lane * effort.ms(STAGGER));
    for (const turn of waiting) {
      const systems = turn.scene.application === undefined ? SYSTEMS : SYSTEMS.slice(0, 1);
      turn.results = await Promise.all(systems.map((system) => play(turn, system)));
    }
  }));
}

function rounded(figure: number): number {
  return Number(figure.toFixed(figure < 10 ? 1 : 0));
}

/** Returns the scenes that have a figure of at least `least` for this table. */
function scenesWith(table: Table, least: number, turns: readonly Turn[]): Scene[] {
  const reaches = (figures: Figures | undefined): boolean => figures?.[table]?.some((each) => each >= least) ?? false;
  return scenes.filter((scene) => turns.some((turn) => turn.scene === scene && turn.results.some(reaches)));
}

function printTable(table: Table, group: readonly Scene[], turns: readonly Turn[]): void {
  const cellOf = (scene: Scene, size: number, row: number): string => {
    const turn = turns.find((each) => each.scene === scene && each.size === size);
    const figures = turn?.results.map((result) => result?.[table]?.[row]);
    return figures?.map((figure) => figure === undefined ? "failed" : rounded(figure)).join(" / ") ?? "-";
  };
  const rows = group.filter((scene) => scenes.includes(scene)).flatMap((scene) =>
    scene.rows.map((name, row) => [name, ...sizes.map((size) => cellOf(scene, size, row))])
  );
  const head = [TITLES[table], ...sizes.map((size) => size === 1 ? "1 pod" : `${size} pods`)];
  if (rows.length > 0) console.log(`\n${markdown(head, rows).join("\n")}`);
}

const turns = scenes.flatMap((scene) =>
  sizes.filter((size) => size >= (scene.least ?? 1)).map((size): Turn => ({ scene, size, results: [] }))
);
await Deno.mkdir(logs, { recursive: true });
await playAll(turns);
printTable("load", LOAD, turns);
printTable("leaderless", FAULTS, turns);
printTable("unready", scenesWith("unready", NOTICEABLE, turns), turns);
printTable("rollout", scenesWith("rollout", 0, turns), turns);
console.log(`\nEach cell is Democracy / client-go, on kube-apiserver ${await plane.admin.version()}.`);
console.log(`${navigator.hardwareConcurrency} cores, load average ${Deno.loadavg()[1]?.toFixed(1)}`);
Deno.exit(turns.some(({ results }) => results.includes(undefined)) ? 1 : 0);
