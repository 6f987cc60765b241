/**
 * The clients that a witness opens for a URL, one for each connection.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { S3Client, S3Driver } from "./bucket.ts";
import { CredentialCache } from "./credentials.ts";

/** The statuses with which S3 rejects credentials. An expired or malformed session token gets 400. */
const REJECTIONS: readonly unknown[] = [400, 401, 403];
/** Ends a request that STS leaves unanswered, in ms. Most SDKs would let every later fetch wait for that request. */
const FETCH_TIMEOUT = { requestTimeout: 10_000, throwOnRequestTimeout: true } as const;

/** A client that sends nothing to S3. Its provider finds the credentials for the others. */
interface CredentialSource {
  readonly client: InstanceType<S3Driver["S3Client"]>;
  readonly cache: CredentialCache;
  /** The number of open clients that use it. */
  users: number;
}

/**
 * Opens clients that share their credentials. The SDK caches credentials in each client, and the pool opens connections
 * in every burst and after every failure. Each of them would otherwise ask STS or the metadata service again.
 */
export class OwnClients {
  readonly #driver: S3Driver;
  #source: CredentialSource | undefined;

  constructor(driver: S3Driver) {
    this.#driver = driver;
  }

  /** Returns a new client, which is destroyed when `closed` aborts. */
  open(config: object, closed: AbortSignal): S3Client {
    const source = this.#source ??= this.#newSource(config);
    // `memoized` keeps the client from caching the credentials a second time.
    const credentials = Object.assign(() => source.cache.get(), {
      memoized: true,
      invalidate: source.cache.invalidate.bind(source.cache),
    });
    const client = new this.#driver.S3Client({ credentials, ...config });
    source.users++;
    onAbort(closed, () => {
      client.destroy();
      // The fetch may never end, and later clients would wait for it. Valid credentials stay: their issuer may be down.
      if (source.cache.isWaiting) this.#forget(source);
      // This closes the sockets to STS. The next fetch opens new ones.
      if (--source.users === 0) source.client.destroy();
    });
    return {
      config: client.config,
      send: async (command, options): Promise<unknown> => {
        try {
          return await client.send(command, options);
        } catch (error) {
          // The cache would keep revoked credentials until they expire, or for ever if they have no expiry.
          if (REJECTIONS.includes(Object(error).$metadata?.httpStatusCode)) this.#forget(source);
          throw error;
        }
      },
    };
  }

  #newSource(config: object): CredentialSource {
    const requestHandler = { ...Object(config).requestHandler, ...FETCH_TIMEOUT };
    const client = new this.#driver.S3Client({ ...config, requestHandler });
    return { client, cache: new CredentialCache(Object(client.config).credentials), users: 0 };
  }

  /** Makes the next client fetch new credentials, unless this source has already been replaced. */
  #forget(source: CredentialSource): void {
    if (this.#source === source) this.#source = undefined;
  }
}
