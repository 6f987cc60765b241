/**
 * The tokens of jobs, minted on the jobs' Lease. A Role cannot name a Lease for each job, because only the application
 * knows its jobs.
 *
 * @module
 */

import { PermissionError, WitnessError } from "../base/errors.ts";
import type { ApiClient } from "./api_client.ts";
import { hasStatus } from "./api_error.ts";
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
  return election?.startsWith("job:") ?? false;
}

/** One annotation for each job, so that each has its own sequence. Concurrent mints share their requests. */
export class JobTokens {
  readonly #store: LeaseStore;

  constructor(client: ApiClient, namespace: string, name: string) {
    this.#store = new LeaseStore(client, namespace, name);
  }

  /**
   * Reads the entry under `key`. Returns undefined if there is none and the Role allows the election's `own` Lease, which
   * may hold earlier tokens. So a job stays with the sequence that it has when the Role grows.
   */
  async read(key: string, own: LeaseObject, signal: AbortSignal): Promise<JobEntry | undefined> {
    let text: string | undefined;
    try {
      // This read comes first: once it succeeds, a refusal of `own` is not that of a server that is loading its roles.
      text = await this.#store.read(key, signal);
    } catch (error) {
      const isUnusable = error instanceof PermissionError || error instanceof WitnessError;
      if (isUnusable && await mayRead(own, signal)) return undefined;
      throw error;
    }
    if (text === undefined && await mayRead(own, signal)) return undefined;
    const [, token = 0, term = 0] = /^(\d{1,15}) (\d{1,15})$/u.exec(text ?? "") ?? [];
    return {
      token: Number(token),
      term: Number(term),
      replace: (next) => this.#store.swap(key, text, `${next.token} ${next.term}`, signal),
    };
  }
}

async function mayRead(lease: LeaseObject, signal: AbortSignal): Promise<boolean> {
  try {
    await lease.read(signal);
    return true;
  } catch (error) {
    if (hasStatus(error, 403)) return false;
    throw error;
  }
}
