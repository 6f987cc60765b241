/**
 * The start of a large cluster in which each member has its own process.
 *
 * @module
 */

import { removeLeftovers } from "../../harness/leftovers.ts";
import { named } from "../../harness/stand.ts";
import { sleep } from "../../harness/waiting.ts";
import { bounded, type Figure, type Section, zero } from "../report/figure.ts";
import { ours } from "../peers/contenders.ts";
import { Election } from "../peers/election.ts";
import { emptyOutcome } from "../peers/outcome.ts";
import type { Status } from "../peers/rival.ts";
import { measureSteady } from "../peers/steady.ts";
import { cpuOf } from "../peers/usage.ts";
import { UnavailableError } from "../unavailable.ts";

const TIMING = { interval: 1000, timeout: 5000 };
/** Time allowed for starting, and again for agreeing, in ms. */
const PATIENCE = 180_000;
/** Bytes that a member's process needs, apart from the pages that all share. */
const MEMORY = 40 * 2 ** 20;

/** Describes how the members' views differ, or returns undefined if all see each other and follow one leader. */
export function disagreement(views: readonly Pick<Status, "leader" | "members">[]): string | undefined {
  const short = views.filter(({ members }) => members !== views.length).length;
  if (short > 0) return `${short} of ${views.length} members do not see all others`;
  const leaders = new Set(views.map(({ leader }) => leader));
  if (leaders.size === 1 && !leaders.has(null)) return undefined;
  return `they follow ${[...leaders].map((leader) => leader ?? "nobody").join(", ")}`;
}

function viewsOf({ rivals }: Election): Promise<Status[]> {
  return Promise.all(rivals.map((rival) => rival.status()));
}

async function agree(election: Election): Promise<Status[]> {
  const end = performance.now() + PATIENCE;
  while (true) {
    const views = await viewsOf(election);
    const why = disagreement(views);
    if (why === undefined) return views;
    if (performance.now() > end) throw new Error(`No agreement after ${PATIENCE} ms: ${why}`);
    await sleep(TIMING.interval);
  }
}

/** All processes start at once. */
export const PROCESSES: Section = {
  name: "processes",
  about: `200 Node processes (quick: 30) start at once, ${named(TIMING)}, agree, and run for four timeouts`,
  async *run(effort): AsyncGenerator<Figure> {
    const count = effort.size(200, 30);
    if (Deno.build.os !== "linux" || Deno.systemMemoryInfo().available < count * MEMORY) {
      throw new UnavailableError(`it needs Linux and ${Math.ceil(count * MEMORY / 2 ** 30)} GiB of free memory`);
    }
    const report = (what: string, unit: string, values: number[]) => bounded({ what, unit, values }, {});
    const removals = (views: Status[]): number => views.reduce((sum, { removed }) => sum + removed, 0);
    await removeLeftovers();
    await using election = await Election.open(ours({ ...TIMING, resting: true }, "Node"), count);
    const changes = (): number => election.rivals.flatMap(({ answers }) => answers).length;
    const begun = performance.now();
    await election.startAll(PATIENCE);
    const ready = performance.now();
    yield report(`${count} processes: start until all are ready`, "s", [(ready - begun) / 1000]);
    const [removed, changed] = [removals(await agree(election)), changes()];
    yield report("  from then until all see each other and one leader", "s", [(performance.now() - ready) / 1000]);
    yield report("  false removals until then", "times", [removed]);
    const spent = election.rivals.map(({ pid }) => cpuOf(pid));
    yield report("  CPU of a process until then", "ms", spent);
    const outcome = emptyOutcome();
    await measureSteady(election, effort.samples(4), effort.ms(TIMING.timeout), outcome);
    yield zero("  false removals afterwards", "times", [removals(await viewsOf(election)) - removed]);
    yield zero("  changes of leadership afterwards", "times", [changes() - changed]);
    yield report("  CPU of a follower", "ms/s", outcome.cpu);
    yield report("  packets of a follower", "/s", outcome.sent);
  },
};
