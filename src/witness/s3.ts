/**
 * A witness in an S3 bucket.
 *
 * @module
 */

import type { Witness } from "../contracts/witness.ts";
import { clientError, hasMethods } from "./clients.ts";
import { Bucket, BUCKET_NAME, folderOf, PREFIX_RULE, type S3Client, type S3Driver } from "./s3/bucket.ts";
import { objectLink } from "./s3/objects.ts";
import { ConditionProbe } from "./s3/probe.ts";
import type { Connector } from "./connection/link.ts";
import { storeWitness } from "./store_witness.ts";
import { readStoreOptions, type StoreOptions } from "./proofs/store_options.ts";
import { exportsOf, loadDriver, throughDriver } from "./connection/drivers.ts";
import { importPackage } from "./connection/import_package.ts";

export type { S3Client } from "./s3/bucket.ts";

/** Options for {@linkcode s3}. Its `driver` is the imported package `@aws-sdk/client-s3`. */
export interface S3Options extends StoreOptions {
  /** The name of an existing bucket. A client needs it, and a URL has its own. */
  readonly bucket?: string;
  /**
   * With a client: the folder of the objects, in at most 512 bytes. Slashes at its ends are ignored.
   *
   * @default "democracy", also if it is empty
   */
  readonly prefix?: string;
}

/**
 * Returns a witness that keeps each record in an object of Amazon S3, or of a compatible store with conditional writes.
 * Before its first write, it checks on the object `PREFIX/probe` that the store heeds `If-None-Match` and `If-Match`.
 * If not, every write fails.
 *
 * It loads the package `@aws-sdk/client-s3`, also for a client, so a bundle must pass `driver` either way. If the
 * package is not installed, `ready` rejects with a `WitnessError`. With a URL it has a client of its own, which closes
 * after the last member and keeps no idle process alive. With your client, await the member's `close()` before you
 * destroy the client.
 *
 * In your own client of an SDK older than 3.1123, a failed renewal of credentials can end the process, or never be
 * retried. If your store refuses the SDK's checksums, give that client `requestChecksumCalculation: "WHEN_REQUIRED"`.
 *
 * A URL without `region` uses the SDK's. If it has an `endpoint`, it uses `AWS_REGION` or else `us-east-1`, and `auto`
 * for R2.
 *
 * @param client A URL such as `s3://BUCKET/PREFIX?region=eu-west-1`, or an `S3Client` from version 3.700 on. The type
 * allows `undefined` so that you can pass an environment variable.
 * @param options A client's bucket and prefix, the `driver`, and `proofs` and `directory`, by which members on one
 * machine detect each other's crashes.
 * @returns The value for the option `witness`.
 * @throws {TypeError | RangeError} If `client` is none of these, or the URL or an option is invalid.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { s3 } from "@polis/democracy/witness";
 *
 * function join(): Democracy {
 *   return new Democracy({ cluster: "billing", witness: s3("s3://acme-state/democracy?region=eu-west-1") });
 * }
 * ```
 */
export function s3(client: string | URL | S3Client | undefined, options: S3Options = {}): Witness {
  const checked = readStoreOptions(options, ["bucket", "prefix"]);
  if ((typeof client === "string" || client instanceof URL) && (options.bucket ?? options.prefix) !== undefined) {
    throw new TypeError('s3() takes "bucket" and "prefix" only with a client; a URL has them as s3://BUCKET/PREFIX');
  }
  // With the client, these two say where the records are.
  const table = { schema: options.bucket, table: options.prefix };
  return storeWitness("s3", client, { ...checked, ...table }, (own) => throughClient(own, options));
}

/**
 * Returns the function that loads a connector for the application's client. The client is used as it is, because a copy
 * would lose its middleware and agents. The witness can still close a hanging socket, by aborting the request.
 */
function throughClient(client: S3Client, { bucket, prefix = "", driver }: S3Options): () => Promise<Connector> {
  if (!hasMethods(client, "send") || Object(client.config).serviceId !== "S3") {
    throw clientError("s3", "or an S3Client of the package @aws-sdk/client-s3", client);
  }
  // This also refuses the ARN of a Multi-Region Access Point. Each of its buckets checks a write's condition on its
  // own, so two members could both succeed.
  if (typeof bucket !== "string" || !BUCKET_NAME.test(bucket)) {
    throw new TypeError('s3() with a client needs "bucket": a name such as "acme-state", not a URL or an ARN');
  }
  const folder = typeof prefix === "string" ? folderOf(prefix) : undefined;
  if (folder === undefined) throw new TypeError(`s3() needs a "prefix" that is ${PREFIX_RULE}`);
  if (driver !== undefined) throughDriver("s3", driver);
  return async () => {
    let module: unknown = driver;
    if (module === undefined) await loadDriver("s3", async (name) => module = await importPackage(name));
    const objects = new Bucket(client, exportsOf(module) as S3Driver, bucket, folder);
    const probe = new ConditionProbe();
    return { open: (owner) => objectLink(objects, probe, owner) };
  };
}
