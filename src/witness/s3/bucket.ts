/**
 * The two requests to a bucket, and what their answers mean.
 *
 * @module
 */

import type { Agent } from "node:http";
import { onAbort } from "../../base/abort.ts";
import { codeOf } from "../../base/error_code.ts";
import { replyText } from "../clients.ts";
import { withReaderRemedy } from "../connection/reader_remedy.ts";
import { reasonOf } from "../connection/reason.ts";

/** What the witness uses of an `S3Client` or `S3` of the package `@aws-sdk/client-s3`. */
export interface S3Client {
  /** Its resolved configuration. */
  readonly config: object;
  /**
   * Sends a request.
   *
   * @param command An instance of one of the package's commands.
   * @param options The signal that aborts it.
   * @returns A promise of the answer.
   */
  send(command: never, options: never): unknown;
}

/** The exports of the package. */
export interface S3Driver {
  readonly S3Client: new (config: object) => S3Client & { destroy(): void };
  readonly GetObjectCommand: new (input: object) => object;
  readonly PutObjectCommand: new (input: object) => object;
}

/** One version of an object. */
export interface S3Object {
  readonly text: string;
  readonly etag: string | undefined;
  readonly writeId: string | undefined;
  /** Whether a lifecycle rule will delete it. */
  readonly expires: boolean;
}

/** The condition of a write. */
export type WriteCondition = { readonly IfMatch: string } | { readonly IfNoneMatch: "*" };

/** What to write. */
export interface S3Write {
  readonly text: string;
  /** A unique id, stored in the object's metadata, that tells this write from other writes of the same text. */
  readonly id: string;
}

/** The answer to the last attempt at a write. */
export interface WriteAnswer {
  /**
   * "refused" means HTTP status 412: the condition did not hold. "conflict" means 409, or 404 for an object that is
   * gone.
   */
  readonly outcome: "stored" | "refused" | "conflict";
  /** Whether the SDK has made earlier attempts, of which one may have been stored. */
  readonly isRepeated?: boolean;
}

interface GetOutput {
  readonly Body: { transformToByteArray(): Promise<Uint8Array> };
  readonly ETag?: string;
  readonly Metadata?: Readonly<Record<string, string>>;
  readonly Expiration?: string;
  readonly ReplicationStatus?: string;
}

/**
 * Matches a bucket's name. It allows more than Amazon's present rules, as some compatible stores and old buckets do.
 */
export const BUCKET_NAME: RegExp = /^[a-z\d][\w.-]{0,254}$/iu;
/** What {@linkcode folderOf} accepts, for messages. */
export const PREFIX_RULE = 'a text of at most 512 bytes, without a control character or an empty, "." or ".." part';

/** Returns the folder that a prefix names, or undefined if a store or a proxy could read it as another. */
export function folderOf(prefix: string): string | undefined {
  if (new TextEncoder().encode(prefix).length > 512) return undefined;
  const folder = prefix.replace(/^\/+|\/+$/gu, "") || "democracy";
  return /\p{Cc}|(?:^|\/)\.{0,2}(?:\/|$)/u.test(folder) ? undefined : folder;
}

/** One folder of a bucket. */
export class Bucket {
  readonly #driver: S3Driver;
  readonly #client: S3Client;
  readonly #name: string;
  readonly #folder: string;

  constructor(client: S3Client, driver: S3Driver, name: string, folder: string) {
    this.#driver = driver;
    this.#client = client;
    this.#name = name;
    this.#folder = folder;
  }

  /** Whether requests are waiting for one of the client's sockets. */
  isBusy(): boolean {
    return this.#agents().some((agent) => Object.keys(agent?.requests ?? {}).length > 0);
  }

  /** Returns the object, or undefined if the store says that there is none. */
  async get(name: string, signal: AbortSignal): Promise<S3Object | undefined> {
    const { GetObjectCommand } = this.#driver;
    try {
      const output = await this.#send(name, new GetObjectCommand(this.#place(name)), signal) as GetOutput;
      // Read the body before any check can throw, because an unread body would keep its socket busy.
      const text = replyText(await output.Body.transformToByteArray());
      if (output.ReplicationStatus === "REPLICA") {
        throw new Error("the object is a replica, which can be out of date; name the bucket that is its source");
      }
      // A proxy that compresses marks the store's ETag as weak, and a weak one never matches.
      const etag = output.ETag?.replace(/^W\//u, "");
      return { text, etag, writeId: output.Metadata?.write, expires: output.Expiration !== undefined };
    } catch (error) {
      // Test the error's name and not the status, because a missing bucket or a proxy can answer 404 too.
      if (Object(error).name === "NoSuchKey") return undefined;
      throw requestFailure(error);
    }
  }

  /** Writes if the condition holds. Throws if the outcome is unknown. */
  async put(name: string, write: S3Write, condition: WriteCondition, signal: AbortSignal): Promise<WriteAnswer> {
    const { PutObjectCommand } = this.#driver;
    const command = new PutObjectCommand({
      ...this.#place(name),
      ...condition,
      Body: new TextEncoder().encode(write.text),
      Metadata: { write: write.id },
      ContentType: "text/plain; charset=utf-8",
      CacheControl: "no-store, no-transform",
    });
    try {
      await this.#send(name, command, signal);
      return { outcome: "stored" };
    } catch (error) {
      const { name: code, $metadata: { httpStatusCode: status = 0, attempts = 1 } = {} } = Object(error);
      if (status !== 412 && status !== 409 && code !== "NoSuchKey") throw requestFailure(error);
      return { outcome: status === 412 ? "refused" : "conflict", isRepeated: attempts > 1 };
    }
  }

  #place(name: string): object {
    return { Bucket: this.#name, Key: `${this.#folder}/${name}` };
  }

  async #send(name: string, command: object, abortSignal: AbortSignal): Promise<unknown> {
    const stopListening = onAbort(abortSignal, () => this.#preventResend(name));
    try {
      return await this.#client.send(command as never, { abortSignal } as never);
    } finally {
      stopListening();
    }
  }

  /**
   * Keeps Deno from resending an aborted request for the object `name`. Deno resends even a destroyed request if its
   * socket was a reused one, and nothing would close the new socket.
   */
  #preventResend(name: string): void {
    for (const socket of this.#agents().flatMap((agent) => Object.values(agent?.sockets ?? {}).flat())) {
      const request = Object(socket)._httpMessage;
      if (request?.path?.includes(name)) Reflect.set(request, "reusedSocket", false);
    }
  }

  #agents(): (Agent | undefined)[] {
    const { httpAgent, httpsAgent } = Object(this.#client.config).requestHandler?.httpHandlerConfigs?.() ?? {};
    return [httpAgent, httpsAgent];
  }
}

/**
 * Returns the error for a failed request. The SDK's error is not attached as its cause, because it holds the request,
 * and whatever the store has quoted of the access key and the session token.
 */
function requestFailure(error: unknown): Error {
  const { name, $metadata } = Object(error);
  const status: number = $metadata?.httpStatusCode ?? 0;
  if (status < 300) return Object.assign(new Error(reasonOf(error)), { code: codeOf(error) });
  const reason = `${name} (${status}): ${reasonOf(error).split("\n")[0]?.replace(/\.$/u, "")}`;
  if (name !== "AccessDenied") return Object.assign(new Error(reason), { code: name });
  const denial = (rights: string): string =>
    `${reason}; the login needs ${rights} on the prefix, and s3:ListBucket on the bucket, without which a missing ` +
    "object is denied too";
  const denied = Object.assign(new Error(denial("s3:GetObject and s3:PutObject")), { code: name });
  return withReaderRemedy(denied, denial("s3:GetObject"));
}
