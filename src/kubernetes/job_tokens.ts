/**
 * Stores the fencing tokens of jobs. Each job has an election, and an election normally mints its tokens on a Lease of
 * its own. But a Role must list the Leases that it allows by name, and only the application's code knows the jobs'
 * names. So the tokens of all jobs can be kept in one shared Lease, the "jobs' Lease".
 *
 * @module
 */

import { PermissionError, WitnessError } from "../base/errors.ts";
import type { ApiClient } from "./api_client.ts";
import { hasStatus } from "./api_error.ts";
import { formatJobToken, type JobToken, parseJobToken } from "./job_token_text.ts";
import { textAt } from "./json.ts";
import { FORMER, TOKEN } from "./labels.ts";
import type { LeaseObject } from "./lease_object.ts";
import { LeaseStore } from "./lease_store.ts";

/** What the jobs' Lease held for one election. */
export interface JobEntry extends JobToken {
  /**
   * Stores the next token. Returns false, and stores nothing, if another member has minted since the entry was read.
   */
  replace(next: JobToken): Promise<boolean>;
}

/**
 * The tokens in the jobs' Lease. Each job has its own annotation, and so its own sequence of tokens. Concurrent calls
 * are batched into shared requests.
 */
export class JobTokens {
  readonly #store: LeaseStore;

  constructor(client: ApiClient, namespace: string, name: string) {
    this.#store = new LeaseStore(client, namespace, name);
  }

  /**
   * Reads a job's entry, which is stored under `key`. `own` is the election's own Lease.
   *
   * Returns undefined if the caller should mint on `own` instead. That is the case if the Role allows `own`, and the
   * jobs' Lease is unusable or has no entry yet. A job uses its entry until a sweep deletes it, even if the Role later
   * allows `own`. The entry's token is raised to that of `own`, because a member with another Role may have minted
   * there.
   */
  async read(key: string, own: LeaseObject, signal: AbortSignal): Promise<JobEntry | undefined> {
    let text: string | undefined;
    try {
      // Read the jobs' Lease before `own`. A starting API server forbids everything until it has loaded its roles.
      // After a read that succeeds, a 403 for `own` therefore really means that the Role forbids it.
      text = await this.#store.read(key, signal);
    } catch (error) {
      const isUnusable = error instanceof PermissionError || error instanceof WitnessError;
      if (isUnusable && await tokenOn(own, signal) !== undefined) return undefined;
      throw error;
    }
    const ownToken = await tokenOn(own, signal);
    if (text === undefined && ownToken !== undefined) return undefined;
    const { token = 0, term = 0 } = parseJobToken(text ?? "") ?? {};
    return {
      token: Math.max(token, ownToken ?? 0),
      term,
      replace: (next) => this.#store.swap(key, text, formatJobToken(next), signal),
    };
  }
}

/** Returns the last token on an election's own Lease, 0 if it has none, or undefined if the Role forbids the Lease. */
async function tokenOn(own: LeaseObject, signal: AbortSignal): Promise<number | undefined> {
  try {
    const lease = await own.read(signal);
    const texts = [TOKEN, FORMER.token].map((name) => textAt(lease, "metadata", "annotations", name) ?? "");
    return Math.max(0, ...texts.filter((text) => /^\d{1,15}$/u.test(text)).map(Number));
  } catch (error) {
    if (hasStatus(error, 403)) return undefined;
    throw error;
  }
}
