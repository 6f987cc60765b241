// A program that gives MySQL, MongoDB, Deno KV and S3 a URL, or a client of its own.
import assert from "node:assert/strict";
import {
  denoKv,
  type DenoKvAtomic,
  type DenoKvClient,
  mongodb,
  type MongodbClient,
  type MongodbDatabase,
  type MongodbOptions,
  mysql,
  type MysqlClient,
  type MysqlTableOptions,
  s3,
  type S3Client,
  type S3Options,
} from "@polis/democracy/witness";

const table: MysqlTableOptions = { schema: "shop", table: "leaders" };
const collection: MongodbOptions = { database: "shop", collection: "leaders", proofs: false };
const bucket: S3Options = { bucket: "shop", prefix: "leaders" };
const witnesses = [
  mysql("mysql://app@127.0.0.1:1/shop", table),
  mongodb("mongodb://127.0.0.1:1,127.0.0.1:2/shop?replicaSet=main", collection),
  denoKv("denokv:https://127.0.0.1:1/connect"),
  s3("s3://shop/leaders?region=eu-west-1&endpoint=http://127.0.0.1:1"),
];
for (const { patient, adaptiveOutage } of witnesses) assert.deepEqual([patient, adaptiveOutage], [false, true]);

assert.throws(() => mysql({} as MysqlClient), TypeError);
assert.throws(() => mongodb({} as MongodbClient | MongodbDatabase), TypeError);
assert.throws(() => denoKv({ atomic: () => ({} as DenoKvAtomic) } as DenoKvClient), TypeError);
assert.throws(() => s3({} as S3Client, bucket), TypeError);
console.log("done");
