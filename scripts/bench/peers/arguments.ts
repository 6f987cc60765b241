/**
 * The command line of `deno task bench --peers`.
 *
 * @module
 */

import { SMOKE_HELP } from "../../../support/harness/smoke.ts";
import { Arguments } from "../../../support/base/wanted.ts";
import { type Effort, effortOf } from "../effort.ts";
import { type Contender, labelOf } from "./contender.ts";
import { CONTENDERS } from "./contenders.ts";
import { SCENES } from "./scenes.ts";

const ALL_SCENES = [...SCENES, "outage", "steady"] as const;

/** The help text. */
export const PEERS_USAGE =
  `Usage: deno task bench --peers [--quick] [--smoke] [--only TEXT]... [--scene NAME]... [--members N]... [--jobs N]

Runs each system with one process per member, and takes ten samples of each scene, in about 50 minutes. The systems take
turns, except in two scenes that they play side by side. In "outage", which has three samples, a system's store is away
for 30 s. "steady" needs Linux, and root to count all packets.
A system is skipped if its program is missing: redis-server, etcd, initdb (Postgres) or go. Node is the one on PATH.
Writes tmp/bench_peers/peers.json. Exits with 1 if a system fails or a target is missed.

  --quick       three samples, one of "outage", and a short warm-up
  --smoke       ${SMOKE_HELP}
  --only TEXT   only systems whose name and timing contain this, such as "raft" or "Node 200/"
  --scene NAME  only this scene: ${ALL_SCENES.join(", ")}
  --members N   the cluster size (3; for the steady state of this library and memberlist also 10)
  --jobs N      systems that take their turn at once (1); more would distort times below 100 ms`;

/** Parsed command-line arguments. */
export interface PeersArguments {
  readonly help: boolean;
  readonly effort: Effort;
  readonly contenders: readonly Contender[];
  readonly scenes: readonly (typeof ALL_SCENES)[number][];
  /** Undefined if each scene uses its default sizes. */
  readonly sizes: readonly number[] | undefined;
  readonly jobs: number;
}

/** Returns the items whose label contains one of the texts, or all items if there is no text. */
export function select<Item>(
  given: Arguments,
  option: string,
  all: readonly Item[],
  label: (item: Item) => string,
): Item[] {
  const texts = given.all(option);
  const unknown = texts.find((text) => !all.some((item) => label(item).includes(text)));
  if (unknown !== undefined) throw given.refusal(option, `a part of one of ${all.map(label).join("; ")}`, unknown);
  return all.filter((item) => texts.length === 0 || texts.some((text) => label(item).includes(text)));
}

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parsePeersArguments(args: readonly string[]): PeersArguments {
  const given = new Arguments("compare", args, ["--quick", "--smoke"], ["--only", "--scene", "--members", "--jobs"]);
  const effort = effortOf(args);
  const sizes = given.numbers("--members", { least: 3, most: Infinity, whole: true });
  return {
    help: given.help,
    effort,
    jobs: given.number("--jobs", { least: 1, most: Infinity, whole: true }) ?? effort.jobs,
    contenders: select(given, "--only", CONTENDERS, labelOf),
    scenes: select(given, "--scene", ALL_SCENES, String),
    sizes: sizes && [...new Set(sizes.map((size) => effort.size(size)))],
  };
}
