/**
 * The clients that a witness opens for a URL, one for each connection.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { S3Client, S3Driver } from "./bucket.ts";

/** The statuses with which S3 rejects credentials. An expired or malformed session token gets 400. */
const REJECTIONS: readonly unknown[] = [400, 401, 403];

/** A client that sends nothing to S3. Its provider finds, caches and renews the credentials for the others. */
interface CredentialSource {
  readonly client: InstanceType<S3Driver["S3Client"]>;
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
    const source = this.#source ??= { client: new this.#driver.S3Client(config), users: 0 };
    const client = new this.#driver.S3Client({ credentials: Object(source.client.config).credentials, ...config });
    let unanswered = 0;
    source.users++;
    onAbort(closed, () => {
      client.destroy();
      // The call may be waiting for credentials that never come, and later clients would join that wait.
      if (unanswered > 0) this.#forget(source);
      // This closes the sockets to STS. The provider keeps its credentials, and can open new sockets.
      if (--source.users === 0) source.client.destroy();
    });
    return {
      config: client.config,
      send: async (command, options): Promise<unknown> => {
        unanswered++;
        try {
          return await client.send(command, options);
        } catch (error) {
          // The provider would keep revoked credentials until they expire, or for ever if they have no expiry.
          if (REJECTIONS.includes(Object(error).$metadata?.httpStatusCode)) this.#forget(source);
          throw error;
        } finally {
          unanswered--;
        }
      },
    };
  }

  /** Makes the next client fetch new credentials, unless this source has already been replaced. */
  #forget(source: CredentialSource): void {
    if (this.#source === source) this.#source = undefined;
  }
}
