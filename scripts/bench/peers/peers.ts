/**
 * `deno task bench --peers`: compares this library with alternatives in the same scenarios.
 *
 * @module
 */

import { removeLeftovers } from "../../../support/harness/leftovers.ts";
import { capture } from "../../../support/base/process.ts";
import { table } from "../../../support/harness/table.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { readWanted } from "../../../support/base/wanted.ts";
import { type Effort, WARM_UP } from "../effort.ts";
import { cells, COLUMNS, unjudged } from "../figure.ts";
import { parsePeersArguments, PEERS_USAGE, type PeersArguments } from "./arguments.ts";
import { labelOf } from "./contender.ts";
import { Election } from "./election.ts";
import { emptyOutcome, type Row } from "./outcome.ts";
import { playOutage } from "./outage.ts";
import { tableOf } from "./report.ts";
import { play, SCENES } from "./scenes.ts";
import { measureSteady, settle } from "./steady.ts";
import { isInCostTarget, targetsOf } from "./targets.ts";
import { UnavailableError } from "../unavailable.ts";

/** In ms. */
const WINDOW = 3_000;

const SMALL = 3;
const LARGE = 10;

/** Runs the scenes, and carries on if a system is missing or fails. */
class Comparison {
  failed = false;
  readonly #wanted: PeersArguments;
  readonly #effort: Effort;

  constructor(wanted: PeersArguments) {
    this.#wanted = wanted;
    this.#effort = wanted.effort;
  }

  async run(): Promise<Row[]> {
    const { sizes, contenders, scenes } = this.#wanted;
    const all: Row[] = [];
    for (const members of sizes ?? this.#effort.variants([SMALL, LARGE])) {
      const steadyOnly = sizes === undefined && members === LARGE;
      // All systems together would overload two cores, and a follower that gets late answers leaves its slower pace.
      const rows = contenders.filter((contender) => !steadyOnly || isInCostTarget(contender))
        .map((contender) => ({ contender, members, outcome: emptyOutcome() }));
      if (!steadyOnly) await this.#inTurns(rows);
      if (!steadyOnly && scenes.includes("outage")) await this.#outages(rows);
      if (scenes.includes("steady")) await this.#sideBySide(rows);
      all.push(...rows);
    }
    return all.filter(({ outcome }) => Object.values(outcome).some((values) => values.length > 0));
  }

  async #inTurns(rows: readonly Row[]): Promise<void> {
    const scenes = SCENES.filter((scene) => this.#wanted.scenes.includes(scene));
    if (scenes.length === 0) return;
    // The machine's load varies, so each system gets several turns.
    const turns = this.#effort.variants([rows, rows], [rows]).flat().values();
    const samples = this.#effort.samples(5, 3);
    await Promise.all(Array.from({ length: this.#wanted.jobs }, async () => {
      for (const row of turns) await this.#attempt(row, "played", () => play(row, scenes, samples));
    }));
  }

  /** The systems play side by side, because they mostly wait. */
  async #outages(rows: readonly Row[]): Promise<void> {
    const sample = async (row: Row): Promise<void> => {
      for (let taken = 0; taken < this.#effort.samples(3, 1); taken++) await playOutage(row, this.#effort);
    };
    const stored = rows.filter(({ contender }) => contender.store !== undefined);
    await Promise.all(stored.map((row) => this.#attempt(row, "played the outage", () => sample(row))));
  }

  async #sideBySide(rows: readonly Row[]): Promise<void> {
    if (Deno.build.os !== "linux") return console.log("steady: skipped: it reads /proc, which needs Linux");
    await using stack = new AsyncDisposableStack();
    const measures: (() => Promise<void>)[] = [];
    for (const row of rows) {
      await this.#attempt(row, "started", async () => {
        const election = stack.use(await Election.open(row.contender, row.members));
        await settle(election);
        const measure = () =>
          measureSteady(election, this.#effort.samples(10, 3), this.#effort.ms(WINDOW), row.outcome);
        measures.push(() => this.#attempt(row, "measured", measure));
      });
    }
    if (measures.length > 0) await sleep(this.#effort.ms(WARM_UP, 5_000));
    await Promise.all(measures.map((measure) => measure()));
  }

  async #attempt({ contender, members }: Row, done: string, step: () => Promise<void>): Promise<void> {
    const name = `${labelOf(contender)}, ${members} members`;
    try {
      if (contender.timeout < this.#effort.timing(contender).timeout) {
        throw new UnavailableError(`its lease is too short for a ${this.#effort.name} run`);
      }
      await step();
      console.log(`${name}: ${done}`);
    } catch (error) {
      const skipped = error instanceof UnavailableError;
      this.failed ||= !skipped;
      console.log(`${name}: ${skipped ? "skipped" : "FAILED"}: ${error instanceof Error ? error.message : error}`);
    }
  }
}

/** Runs the comparison and resolves with the exit code. */
export async function benchPeers(args: readonly string[]): Promise<number> {
  const wanted = readWanted(parsePeersArguments, args, PEERS_USAGE);
  if (typeof wanted === "number") return wanted;
  await removeLeftovers();
  const comparison = new Comparison(wanted);
  const rows = await comparison.run();
  if (rows.length === 0) {
    console.log(`Nothing was measured. "outage" needs a system with a store, and "resign" one that can resign.`);
    return 1;
  }
  const out = `${wanted.effort.out}/bench_peers`;
  await Deno.mkdir(out, { recursive: true });
  await Deno.writeTextFile(`${out}/peers.json`, `${JSON.stringify(rows, undefined, 2)}\n`);
  console.log(`\n${tableOf(rows).join("\n")}\n`);
  for (const { name, remark } of new Set(rows.map(({ contender }) => contender))) {
    if (remark !== undefined) console.log(`${name}: ${remark}`);
  }
  const targets = targetsOf(rows, wanted.effort.isWarm).map((figure) =>
    wanted.effort.judged ? figure : unjudged(figure)
  );
  if (targets.length > 0) console.log(`\n${table(COLUMNS, targets.map(cells)).join("\n")}\n`);
  const node = (await capture("node", ["--version"])).stdout.trim();
  console.log(`${navigator.hardwareConcurrency} cores, Node ${node}, Deno ${Deno.version.deno}; ${out}/peers.json`);
  return comparison.failed || targets.some(({ met }) => met === false) ? 1 : 0;
}
