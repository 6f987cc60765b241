/**
 * The demo's scenarios. Each act disrupts the leader and checks which members reported leading meanwhile.
 *
 * @module
 */

import type { ClusterRecord, ProcessCluster } from "../../support/harness/process_cluster.ts";
import { pause } from "../../support/harness/stand.ts";
import { sleep } from "../../support/harness/waiting.ts";
import type { MemberProcess } from "../../support/harness/member_process.ts";
import { LACKS } from "../../support/harness/system.ts";

/** An assertion and its result. */
export interface Check {
  readonly what: string;
  readonly ok: boolean;
}

/** How an act ended. */
export interface Outcome {
  readonly before: string;
  readonly after: string;
  /** Time from `since` until the new leader's `isLeader()` was first true, in ms. Absent if the leader stayed. */
  readonly failover?: number;
  /** The event from which failover is measured. */
  readonly since?: string;
  /** How long two processes both reported leading, in ms. */
  readonly doubled: number;
  /** The former leader's first `isLeader()` result after its pause, if it was paused. */
  readonly firstAnswer?: boolean;
  /** The number of samples and the longest gap between them. */
  readonly samples: number;
  readonly longestGap: number;
  readonly checks: readonly Check[];
}

/** One demo scenario. */
export interface Act {
  readonly name: string;
  /** Explains the scenario and why it matters. */
  readonly story: readonly string[];
  /** Why this system cannot play it. */
  readonly lack?: string | false;
  play(cluster: ProcessCluster): Promise<Outcome>;
}

/** The expected result of an act. */
interface Expectation {
  /** The event from which failover is measured. Absent if the leader should stay. */
  readonly since?: string;
  /** Maximum failover time in ms. */
  readonly within: number;
}

/** Disrupts the leader. Resolves with the machine time from which failover is measured. */
type Disruption = (
  cluster: ProcessCluster,
  leader: MemberProcess,
) => Promise<{ readonly at: number; readonly firstAnswer?: boolean }>;

async function observe(
  cluster: ProcessCluster,
  expected: Expectation,
  disrupt: Disruption,
): Promise<Outcome> {
  const { since, within } = expected;
  const leader = await cluster.settled();
  await cluster.watch();
  const token = leader.status?.token ?? 0;
  // Real failures occur at a random point in the interval.
  await sleep(Math.random() * cluster.settings.interval);
  const { at, firstAnswer } = await disrupt(cluster, leader);
  const successor = since === undefined ? await cluster.agreed() : await cluster.successor(leader);
  const record = await cluster.record();
  const first = record.beliefs.filter(({ member }) => member !== leader.id).map(({ from }) => from).sort()[0];
  const { ms, pairs } = record.contradiction;
  const checks: Check[] = [{ what: "no two processes led at once", ok: pairs === 0 }];
  const newToken = successor.status?.token ?? 0;
  if (since === undefined) {
    checks.push({
      what: "the leader and its token are unchanged",
      ok: successor.id === leader.id && newToken === token,
    });
  } else {
    checks.push({ what: "the token has grown", ok: newToken > token });
    checks.push({
      what: `another member leads within ${within} ms`,
      ok: first !== undefined && first - at <= within,
    });
  }
  if (firstAnswer !== undefined) {
    const truth = since === undefined;
    checks.push({ what: `isLeader() is ${truth} immediately after the pause`, ok: firstAnswer === truth });
  }
  return {
    before: leader.id,
    after: successor.id,
    failover: first === undefined ? undefined : first - at,
    since,
    doubled: ms,
    firstAnswer,
    ...density(record),
    checks,
  };
}

function density({ members }: ClusterRecord): { samples: number; longestGap: number } {
  const records = [...members.values()];
  return {
    samples: records.reduce((total, { samples }) => total + samples, 0),
    longestGap: Math.max(...records.map(({ longestGap }) => longestGap)),
  };
}

async function block(leader: MemberProcess, ms: number): Promise<{ from: number; leads: boolean }> {
  leader.condition = "blocked";
  const blocked = await leader.ask({ name: "block", ms });
  leader.condition = "running";
  return blocked;
}

/** Returns all acts. */
export function acts({ interval, timeout, stallTimeout }: ProcessCluster["settings"]): Act[] {
  const short = Math.round(stallTimeout * 0.6);
  const long = stallTimeout + 2 * timeout;
  return [
    {
      name: "crash",
      story: [
        "The leader is killed (SIGKILL), so it cannot hand over.",
        `The voters wait for its lease of ${timeout} ms to expire, and then elect another member.`,
      ],
      play: (cluster) =>
        observe(cluster, { since: "the kill", within: 2 * timeout }, async (_, leader) => {
          const at = await cluster.crash(leader);
          await cluster.successor(leader);
          await cluster.restart(leader);
          return { at };
        }),
    },
    {
      name: "short block",
      story: [
        `The leader's main thread blocks for ${short} ms, as in a long computation. Its lease lasts only ${timeout} ms.`,
        "The election runs in a worker thread, so a busy leader stays in office.",
      ],
      play: (cluster) =>
        observe(cluster, { within: 0 }, async (_, leader) => {
          const { from, leads } = await block(leader, short);
          return { at: from, firstAnswer: leads };
        }),
    },
    {
      name: "long block",
      story: [
        `Now it blocks for ${long} ms, longer than stallTimeout (${stallTimeout} ms). A hung application must not keep the lead.`,
        "Its worker hands over. When the main thread wakes, its first isLeader() call returns false.",
      ],
      play: (cluster) =>
        observe(cluster, { since: "the block", within: stallTimeout + 2 * timeout }, async (_, leader) => {
          const { from, leads } = await block(leader, long);
          return { at: from, firstAnswer: leads };
        }),
    },
    {
      name: "pause",
      lack: LACKS.sigstop,
      story: [
        `The leader's whole process is paused (SIGSTOP) for ${3 * timeout} ms, like a migrating virtual machine.`,
        "It gets no news of its replacement. But isLeader() checks the lease against the clock, so it is false at once.",
      ],
      play: (cluster) => observe(cluster, { since: "SIGSTOP", within: 2 * timeout }, pause),
    },
    {
      name: "resign",
      story: [
        "The leader resigns, as before a deployment. It stops leading first, then names its successor and frees the votes.",
        `The hand-over takes a round trip or two. It waits for neither the lease nor the next heartbeat (${interval} ms).`,
      ],
      play: (cluster) =>
        observe(cluster, { since: "resign()", within: timeout }, (_, leader) => leader.ask({ name: "resign" })),
    },
  ];
}
