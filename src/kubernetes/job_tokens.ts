/**
 * The tokens of jobs, minted on the jobs' Lease. A Role cannot name a Lease for each job, because only the application
 * knows its jobs.
 *
 * @module
 */

import { PermissionError, WitnessError } from "../base/errors.ts";
import { JOB_PREFIX } from "../host/seams.ts";
import type { ApiClient } from "./api_client.ts";
import { hasStatus } from "./api_error.ts";
import { textAt } from "./json.ts";
import { FORMER, TOKEN } from "./labels.ts";
import type { LeaseObject } from "./lease_object.ts";
import { LeaseStore } from "./lease_store.ts";

/** The last leadership of a job's election. Both are 0 before the first. */
export interface JobToken {
  readonly token: number;
  readonly term: number;
}

/** What the jobs' Lease held for one election. */
export interface JobEntry extends JobToken {
  /** Returns false if another member has minted since the read. */
  replace(next: JobToken): Promise<boolean>;
}

/** Whether an election is a job's. */
export function isJobElection(election: string | undefined): boolean {
  return election?.startsWith(JOB_PREFIX) ?? false;
}

/** One annotation for each job, so that each has its own sequence. Concurrent mints share their requests. */
export class JobTokens {
  readonly #store: LeaseStore;

  constructor(client: ApiClient, namespace: string, name: string) {
    this.#store = new LeaseStore(client, namespace, name);
  }

  /**
   * Reads the entry under `key`. Returns undefined if there is none and the Role allows the election's `own` Lease, which
   * may hold earlier tokens. So a job stays with the sequence that it has when the Role grows. The entry's token is at
   * least that of `own`, on which a member of an earlier release, or with another Role, may have minted since.
   */
  async read(key: string, own: LeaseObject, signal: AbortSignal): Promise<JobEntry | undefined> {
    let text: string | undefined;
    try {
      // This read comes first: once it succeeds, a refusal of `own` is not that of a server that is loading its roles.
      text = await this.#store.read(key, signal);
    } catch (error) {
      const isUnusable = error instanceof PermissionError || error instanceof WitnessError;
      if (isUnusable && await tokenOn(own, signal) !== undefined) return undefined;
      throw error;
    }
    const ownToken = await tokenOn(own, signal);
    if (text === undefined && ownToken !== undefined) return undefined;
    const [, token = 0, term = 0] = /^(\d{1,15}) (\d{1,15})$/u.exec(text ?? "") ?? [];
    return {
      token: Math.max(Number(token), ownToken ?? 0),
      term: Number(term),
      replace: (next) => this.#store.swap(key, text, `${next.token} ${next.term}`, signal),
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
