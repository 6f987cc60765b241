/**
 * A rolling upgrade of three processes with a secret and 20 shards, and the way back.
 *
 * @module
 */

import { freeAddresses } from "../../../support/harness/addresses.ts";
import { until } from "../../../support/harness/waiting.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { POLL, type Project, Running } from "./projects.ts";

const SHARDS = Array.from({ length: 20 }, (_, index) => `shard-${index}`);
/** Longer than any wait below, so a step fails if it needs a lease to expire. State files spare the quarantines. */
const TIMEOUT = 60_000;
const PATIENCE = 30_000;

interface View {
  readonly type: "view";
  readonly isReady: boolean;
  readonly members: number;
  /** The leader of the default election, and then of each shard. */
  readonly owners: readonly (string | null)[];
  readonly remaining: number;
}

/** The beginning or end of a leadership. `at` is in microseconds. */
export interface Edge {
  readonly type: "begin" | "end";
  readonly name: string;
  readonly token: number;
  readonly at: number;
  readonly why?: string;
}

function linesOf({ lines }: Running): (View | Edge)[] {
  return lines.map((line) => JSON.parse(line));
}

function viewOf({ lines }: Running): View | undefined {
  const line = lines.findLast((each) => each.startsWith('{"type":"view"'));
  return line === undefined ? undefined : JSON.parse(line);
}

/** Waits until all agree on an owner for every election, and the leader has renewed its lease with these voters. */
async function settle(step: string, members: readonly Running[]): Promise<void> {
  let least = Infinity;
  await until(
    `every election has a leader after ${step}`,
    () => {
      const views = members.map(viewOf);
      const agree = views.every((view) =>
        view?.isReady && view.members === members.length && !view.owners.includes(null) &&
        String(view.owners) === String(views[0]?.owners)
      );
      const remaining = Math.max(...views.map((view) => view?.remaining ?? 0));
      least = agree && remaining > 0 ? Math.min(least, remaining) : Infinity;
      return remaining > least;
    },
    PATIENCE,
    POLL,
  );
}

/** Returns each overlap of two leaderships, token that does not grow, and lease that expired. */
export function judge(edges: readonly Edge[]): string[] {
  const latest = new Map<string, Edge>();
  return edges.toSorted((one, other) => one.at - other.at).flatMap((edge) => {
    const { type, name, token, why = "" } = edge;
    const before = latest.get(name);
    latest.set(name, edge);
    if (type === "end") return /expired/u.test(why) ? [`the lease of "${name}" expired`] : [];
    if (before?.type === "begin") return [`"${name}" had two leaders, with tokens ${before.token} and ${token}`];
    return before === undefined || token > before.token ? [] : [`the token of "${name}" did not grow`];
  });
}

/** Returns what went wrong. */
export async function upgradeBreaks(release: Project, today: Project): Promise<string[]> {
  using states = temporaryFolder();
  await using all = new AsyncDisposableStack();
  const peers = await freeAddresses(3);
  const started: Running[] = [];
  const start = (project: Project, index: number, eligible: boolean): Running => {
    const options = {
      source: peers[index],
      peers,
      id: `m${index}`,
      secret: "0123456789abcdef",
      state: `${states.cwd}/${index}`,
      interval: 100,
      timeout: TIMEOUT,
      quarantine: "until-idle",
      eligible,
      shards: SHARDS,
    };
    started.push(all.use(new Running(project, ["sharded.mjs", JSON.stringify(options)])));
    return started.at(-1)!;
  };
  // Nobody may stand until all have left quarantine. A candidate is not idle, so a slower member would wait a timeout.
  const members = peers.map((_, index) => start(release, index, false));
  const stalls: string[] = [];
  try {
    await until("all members vote", () => members.every((member) => viewOf(member)?.isReady), PATIENCE, POLL);
    for (const [index, member] of members.entries()) {
      member.signal("SIGUSR2");
      await settle(`m${index} became eligible`, members);
    }
    for (const [way, project] of [["upgrade", today], ["rollback", release]] as const) {
      for (const index of members.keys()) {
        members[index]!.signal("SIGTERM");
        // The other two are the only quorum now. At the second member, they run different releases.
        await settle(`m${index} left in the ${way}`, members.toSpliced(index, 1));
        await until(`m${index} has exited in the ${way}`, () => members[index]!.isOver, PATIENCE, POLL);
        const code = await members[index]!.ended;
        if (code !== 0) throw new Error(`m${index} exited with ${code} in the ${way}`);
        members[index] = start(project, index, true);
        await settle(`the ${way} of m${index}`, members);
      }
    }
  } catch (error) {
    stalls.push(String(error), ...members.map((member) => `${JSON.stringify(viewOf(member))} ${member.stderr}`));
  }
  const edges = started.flatMap(linesOf).filter((line) => line.type !== "view");
  const moved = new Set(edges.filter(({ type }) => type === "end").map(({ name }) => name));
  if (moved.size <= SHARDS.length) stalls.push(`only ${moved.size} elections changed their leader`);
  return [...stalls, ...judge(edges)];
}
