/**
 * Keeps the credentials for S3, and renews them in time.
 *
 * The SDK has a cache of its own, which we bypass. In versions such as 3.965, that cache repeats a failed fetch for
 * ever, and a failed renewal ends the process with an unhandled rejection.
 *
 * @module
 */

import { unlessAborted } from "../../base/waits.ts";

/** A renewal begins in the background when this share of the credentials' life is left, or `MIN_RENEWAL_LEAD` ms. */
const RENEWAL_SHARE = 1 / 4;
const MIN_RENEWAL_LEAD = 300_000;
/**
 * The ms between two fetches, because an issuer can fail, or return the same credentials again. It is half of the
 * credentials' remaining life if that is less.
 */
const RENEWAL_GAP = 10_000;
/** Credentials with fewer ms left could expire on the way, so a call waits for a renewal that is due. */
const MIN_VALIDITY = 60_000;
/** The ms after which a fetch counts as failed. No call's deadline ends a renewal in the background. */
const MAX_FETCH_TIME = 30_000;

/** The part of the SDK's credentials that the cache reads. */
export interface Credentials {
  readonly accessKeyId: string;
  readonly expiration?: Date;
}

/** The SDK's way to find credentials. */
export interface CredentialProvider {
  (options: { readonly forceRefresh: true }): Promise<Credentials>;
  /** Newer SDKs have it. */
  readonly invalidate?: (rejected: Credentials) => void;
}

/** A cache that has at most one fetch under way, and keeps no failure. */
export class CredentialCache {
  readonly #provider: CredentialProvider;
  #credentials: Credentials | undefined;
  #fetching: Promise<void> | undefined;
  /** When the next renewal is due, in ms since the epoch. */
  #renewAt = 0;

  constructor(provider: CredentialProvider) {
    this.#provider = provider;
  }

  /** Whether a call would have to wait for a fetch that has already begun. */
  get isWaiting(): boolean {
    return this.#fetching !== undefined && this.#timeLeft() < MIN_VALIDITY;
  }

  /** Resolves with the credentials. Rejects if a fetch fails while none are valid. */
  async get(): Promise<Credentials> {
    if (this.#timeLeft() <= 0 || Date.now() >= this.#renewAt) this.#renew().catch(() => {});
    try {
      if (this.isWaiting) await this.#fetching;
    } catch (error) {
      if (this.#timeLeft() <= 0) throw error;
    }
    return this.#credentials!;
  }

  /** Drops credentials that the store has called expired. Newer SDKs call this, and then repeat the request. */
  invalidate(rejected: Credentials): void {
    this.#provider.invalidate?.(rejected);
    if (this.#credentials?.accessKeyId !== rejected.accessKeyId) return;
    this.#credentials = { ...this.#credentials, expiration: new Date(0) };
  }

  #renew(): Promise<void> {
    return this.#fetching ??= this.#fetch().finally(() => {
      this.#fetching = undefined;
      this.#renewAt = Math.max(this.#renewAt, Date.now() + Math.min(RENEWAL_GAP, this.#timeLeft() / 2));
    });
  }

  async #fetch(): Promise<void> {
    this.#credentials = await unlessAborted(
      this.#provider({ forceRefresh: true }),
      AbortSignal.timeout(MAX_FETCH_TIME),
    );
    const life = this.#timeLeft();
    this.#renewAt = Date.now() + Math.min((1 - RENEWAL_SHARE) * life, life - MIN_RENEWAL_LEAD);
  }

  #timeLeft(): number {
    if (this.#credentials === undefined) return 0;
    return (this.#credentials.expiration?.getTime() ?? Infinity) - Date.now();
  }
}
