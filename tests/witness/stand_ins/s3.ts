/** An S3 bucket, and the part of the SDK that reaches it. */

import { Bucket } from "../../../src/witness/s3/bucket.ts";
import { objectLink } from "../../../src/witness/s3/objects.ts";
import { ConditionProbe } from "../../../src/witness/s3/probe.ts";
import { failure, linkOf } from "./links.ts";

class Command {
  constructor(readonly input) {}
}

export const DRIVER = { S3Client: class {}, GetObjectCommand: Command, PutObjectCommand: Command };

/** Returns an error as the SDK gives it. */
export function refusal(httpStatusCode, name, attempts = 1) {
  return failure({ name, $metadata: { httpStatusCode, attempts } });
}

/** Stands for the client too. */
export class S3Server {
  readonly config = { serviceId: "S3" };
  readonly objects = new Map();
  /** The condition that it does not heed, if any. */
  ignored;
  /** Handles each request for a record. `serve` gives the bucket's answer. */
  around = (_input, serve) => serve();
  #writes = 0;

  connect() {
    const bucket = new Bucket(this, DRIVER, "state", "democracy");
    return linkOf({ open: (owner) => objectLink(bucket, new ConditionProbe(), owner) });
  }

  async send({ input }) {
    const serve = () =>
      input.Body === undefined ? this.#get(input) : this.#put({ ...input, [this.ignored]: undefined });
    return await (input.Key.endsWith("/probe") ? serve() : this.around(input, serve));
  }

  #get({ Key }) {
    if (!this.objects.has(Key)) throw refusal(404, "NoSuchKey");
    const { Body, ...rest } = this.objects.get(Key);
    return { ...rest, Body: { transformToByteArray: () => Promise.resolve(Body) } };
  }

  #put({ Key, Body, Metadata, IfMatch, IfNoneMatch }) {
    const found = this.objects.get(Key);
    if (IfNoneMatch === "*" && found !== undefined || IfMatch !== undefined && IfMatch !== found?.ETag) {
      throw refusal(412, "PreconditionFailed");
    }
    this.objects.set(Key, { Body, Metadata, ETag: `"${++this.#writes}"` });
    return {};
  }
}
