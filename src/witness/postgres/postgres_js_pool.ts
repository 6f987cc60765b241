/**
 * Notices a queue in an instance of the package `postgres`, and makes a spare from its options.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { endsWithin } from "../../base/waits.ts";
import type { PostgresJsClient, Query } from "./client.ts";
import { type ParsedOptions, unheldOptions } from "./sockets.ts";
import { exportsOf, importPackage } from "../connection/drivers.ts";
import { isPostgresJs } from "./links.ts";
import { ignore } from "../connection/link.ts";
import { type OpenSpare, PROBE_STATEMENT } from "./spare.ts";

/** A real instance. */
export interface PostgresJsPool extends PostgresJsClient {
  readonly options: ParsedOptions;
}

/** An instance that leaves a probe unanswered for this many ms counts as busy. */
const QUEUE_WAIT = 250;

/** The package takes options that have `shared` as they are, without parsing them again. */
export function isPostgresJsPool(client: unknown): client is PostgresJsPool {
  return typeof client === "function" && Object(client).options?.shared !== undefined;
}

/** An instance cannot make another, so this needs its package: `driver`, or the installed one. Never rejects. */
export async function postgresJsSpares(sql: PostgresJsPool, driver: unknown): Promise<OpenSpare | undefined> {
  try {
    const open = exportsOf(driver ?? await importPackage("postgres"));
    // Versions 3 and 4 cannot read each other's options. An unused instance opens nothing.
    if (!isPostgresJs(open) || "stats" in open({ max: 1 }) !== "stats" in sql) return undefined;
    return () => {
      const client = open({ ...sql.options, ...unheldOptions(sql.options.socket), max: 1, min: 0, parameters: {} });
      return { client, close: async () => await client.end({ timeout: 0 }) };
    };
  } catch {
    return undefined;
  }
}

/**
 * Runs statements through `shared`, and through `spare` while that is busy. Version 3 does not show its queue and cannot
 * take a statement back, so a probe goes first.
 */
export function unlessQueued(shared: Query, spare: Query): Query {
  let overdue = 0;
  const answers = async (signal: AbortSignal): Promise<boolean> => {
    // The statement itself reports a failure.
    const probe = shared(PROBE_STATEMENT, [], signal).catch(ignore);
    if (await endsWithin(probe, QUEUE_WAIT, SYSTEM_CLOCK)) return true;
    overdue++;
    void probe.then(() => overdue--);
    return false;
  };
  return async (text, values, signal) => {
    const query = overdue === 0 && await answers(signal) ? shared : spare;
    signal.throwIfAborted();
    return await query(text, values, signal);
  };
}
