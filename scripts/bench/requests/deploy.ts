/**
 * Rolling deploys of three replicas under steady requests.
 *
 * @module
 */

import { fileURLToPath } from "node:url";
import { Child } from "../../../support/harness/child.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";
import { LIMIT, type Replica, type Settings, Shop } from "./shop.ts";

const CLIENTS = fileURLToPath(new URL("clients.mjs", import.meta.url));

/** How to deploy. */
export interface Plan {
  readonly deploys: number;
  /** The ms for which the route still has a replica after its SIGTERM. */
  readonly lag: number;
  readonly signal?: AbortSignal;
}

/** What has become of the requests. */
export interface Outcome {
  /** The ms that each has taken. */
  readonly times: readonly number[];
  readonly failures: readonly string[];
  readonly doubled: number;
  /** The requests that began while another replica ran one. */
  readonly overlapping: number;
  /** How often a new lead has begun. */
  readonly moves: number;
  /** The replicas' warnings. */
  readonly log: string;
}

/** As a Deployment does, it stops an old replica once a new one is ready, and starts the next without waiting. */
export async function deploy(settings: Settings, { deploys, lag, signal }: Plan): Promise<Outcome> {
  await using shop = new Shop({ ...settings, hasDrain: true });
  const route = [await shop.add(), await shop.add(), await shop.add()];
  await using clients = new Child(["node", CLIENTS]);
  const tellRoute = (): Promise<void> => clients.say(JSON.stringify(route.map(({ address }) => address)));
  const replace = async (old: Replica, next: Replica): Promise<Deno.CommandStatus> => {
    old.signal("SIGTERM");
    await sleep(lag);
    route[route.indexOf(old)] = next;
    await tellRoute();
    return await old.overWithin(LIMIT);
  };
  const log = (): string => shop.replicas.map(({ stderr }) => stderr).join("");
  await tellRoute();
  await until("the clients have begun", () => clients.stdout !== "", LIMIT);
  for (let round = 0; round < deploys; round++) {
    signal?.throwIfAborted();
    const ends: Promise<Deno.CommandStatus>[] = [];
    // The order rotates, so that the leader does not always go first.
    for (const index of route.keys()) ends.push(replace(route[(round + index) % route.length]!, await shop.add()));
    if (!(await Promise.all(ends)).every(({ success }) => success)) throw new Error(`A drain has failed: ${log()}`);
  }
  await clients.closeInput();
  if (!(await clients.overWithin(LIMIT)).success) throw new Error(`The clients have failed: ${clients.stderr}`);
  const answers = clients.stdout.trim().split("\n").map((line) => JSON.parse(line));
  const ids = shop.replicas.flatMap(({ begun }) => begun.map(({ id }) => id));
  return {
    times: answers.map(({ ms }) => ms),
    failures: answers.flatMap(({ failure }) => failure ?? []),
    doubled: ids.length - new Set(ids).size,
    overlapping: countOverlapping(shop.replicas),
    moves: shop.replicas.reduce((sum, { leadCount }) => sum + leadCount, 0) - 1,
    log: log(),
  };
}

function countOverlapping(replicas: readonly Replica[]): number {
  return replicas.flatMap((replica) => {
    const others = replicas.filter((other) => other !== replica).flatMap(({ finished }) => finished);
    return replica.begun.filter(({ from }) => others.some((other) => other.from <= from && from < other.to));
  }).length;
}
