/**
 * Load from wrk. A client in JavaScript would be slower than the servers.
 *
 * @module
 */

import { capture } from "../../../support/base/process.ts";
import { spentBetween, threadsOf } from "../peers/usage.ts";
import { UnavailableError } from "../unavailable.ts";
import type { Load } from "./loads.ts";
import { type Replica, type Settings, SHARDS } from "./shop.ts";

/** The ms that the last requests of a load may take. It is above the longest default of `hold`. */
const GRACE = 35_000;

/** Where wrk runs. */
export type Client = Pick<Settings, "folder" | "enter">;

/** How a replica has taken a load. */
export interface Served {
  /** Right responses a second. */
  readonly rate: number;
  /** Wrong responses, broken connections, and requests without a response. */
  readonly failed: number;
  /** The start of the last wrong response, or "". */
  readonly example: string;
  /** The median, in ms. */
  readonly latency: number;
  /** The µs of CPU that all of the replica's threads have used for each right response. */
  readonly cost: number;
}

/** How long each replica gets its load. */
export interface Turns {
  /** The length of one turn. */
  readonly ms: number;
  /** The total ms of a replica's first turns, which do not count. */
  readonly warmUp: number;
  readonly rounds: number;
}

/** Throws an UnavailableError unless wrk is installed. It exits with 1 even for `--version`. */
export async function wantWrk(): Promise<void> {
  if (!(await capture("wrk", ["--version"])).stdout.startsWith("wrk")) {
    throw new UnavailableError("wrk is not installed");
  }
}

/** Sends requests for `ms`, as fast as the replica answers them. */
export async function wrk({ folder, enter = [] }: Client, replica: Replica, load: Load, ms: number): Promise<Served> {
  const script = `${folder}/wrk.lua`;
  const given = Object.entries({ ...load, ms, shards: SHARDS }).map(([key, value]) =>
    `${key} = ${JSON.stringify(value)}`
  );
  const code = await Deno.readTextFile(new URL("wrk.lua", import.meta.url));
  await Deno.writeTextFile(script, `local given = { ${given.join(", ")} }\n${code}`);
  const flags = ["-t1", `-c${load.connections}`, `-d${Math.ceil((ms + GRACE) / 1000)}`, "-s", script];
  const [program, ...args] = [...enter, "wrk", ...flags, `http://${replica.address}`];
  const before = threadsOf(replica.pid);
  const { ok, stdout, stderr } = await capture(program!, args);
  if (!ok || stderr !== "") throw new Error(`wrk has failed: ${stdout}${stderr}`);
  if (replica.isOver) throw new Error(`A replica has ended under load: ${replica.stderr}`);
  const spent = spentBetween(before, threadsOf(replica.pid));
  const fields = stdout.split("\n").at(-2)!.split("\t");
  const [count = NaN, micros = NaN, failed = NaN, latency = NaN] = fields.map(Number);
  return {
    rate: 1e6 * count / micros,
    failed,
    example: fields[4]!,
    latency: latency / 1000,
    cost: 1000 * spent / count,
  };
}

/**
 * Loads the replicas in turns, so that other load on the machine hits all alike. The order rotates.
 * Returns the turns of each replica, and throws if any request fails.
 */
export async function inTurns<const Replicas extends readonly Replica[]>(
  client: Client,
  replicas: Replicas,
  load: Load,
  { ms, warmUp, rounds }: Turns,
): Promise<{ [Index in keyof Replicas]: Served[] }> {
  const results = replicas.map((): Served[] => []);
  const firstRound = Math.ceil(warmUp / ms);
  for (let round = 0; round < firstRound + rounds; round++) {
    for (const step of replicas.keys()) {
      const side = (round + step) % replicas.length;
      const served = await wrk(client, replicas[side]!, load, ms);
      if (served.failed !== 0) {
        throw new Error(`${served.failed} requests have failed: ${served.example}\n${replicas[side]!.stderr}`);
      }
      if (round >= firstRound) results[side]!.push(served);
    }
  }
  return results as { [Index in keyof Replicas]: Served[] };
}
