/**
 * Keeps the credentials for S3, and renews them in time.
 *
 * The SDK has a cache of its own, which we bypass. In versions such as 3.965, that cache repeats a failed fetch for
 * ever, and a failed renewal ends the process with an unhandled rejection.
 *
 * @module
 */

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
/**
 * The ms after which another fetch may begin beside one that has not ended. No call's deadline ends a renewal in the
 * background. The earlier fetch still counts if it answers, because its issuer may only be slow.
 */
const MAX_FETCH_WAIT = 30_000;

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

/** A cache whose calls share a fetch, and that keeps no failure. */
export class CredentialCache {
  readonly #provider: CredentialProvider;
  /** The calls that wait for a fetch. Valid credentials from any other fetch end their wait too. */
  readonly #waiters = new Set<() => void>();
  #credentials: Credentials | undefined;
  /** The number of fetches that have begun. */
  #fetches = 0;
  /** The number of the fetch that the credentials are from. A late answer to an earlier fetch is ignored. */
  #delivered = 0;
  #fetching: Promise<void> | undefined;
  /** When the latest fetch began, in ms since the epoch. */
  #fetchingSince = 0;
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
    if (this.#timeLeft() <= 0 || Date.now() >= this.#renewAt) this.#renew();
    try {
      if (this.isWaiting) await this.#wait();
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

  #wait(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiters.add(resolve);
      void this.#fetching!.then(resolve, reject).then(() => this.#waiters.delete(resolve));
    });
  }

  #renew(): void {
    if (this.#fetching !== undefined && Date.now() < this.#fetchingSince + MAX_FETCH_WAIT) return;
    const fetching: Promise<void> = this.#fetch().finally(() => {
      if (this.#fetching === fetching) this.#fetching = undefined;
      this.#renewAt = Math.max(this.#renewAt, Date.now() + Math.min(RENEWAL_GAP, this.#timeLeft() / 2));
    });
    fetching.catch(() => {}); // Only a call that waits for it reports the failure.
    this.#fetching = fetching;
    this.#fetchingSince = Date.now();
  }

  async #fetch(): Promise<void> {
    const number = ++this.#fetches;
    const credentials = await this.#provider({ forceRefresh: true });
    if (number < this.#delivered) return;
    this.#delivered = number;
    this.#credentials = credentials;
    const life = this.#timeLeft();
    this.#renewAt = Date.now() + Math.min((1 - RENEWAL_SHARE) * life, life - MIN_RENEWAL_LEAD);
    if (life <= 0) return;
    for (const resolve of this.#waiters) resolve();
    this.#waiters.clear();
  }

  #timeLeft(): number {
    if (this.#credentials === undefined) return 0;
    return (this.#credentials.expiration?.getTime() ?? Infinity) - Date.now();
  }
}
