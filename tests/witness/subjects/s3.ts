/**
 * S3, as MinIO serves it.
 *
 * @module
 */

import { BUCKET, S3_LOGIN, startMinio } from "../../../support/harness/s3_servers.ts";
import { missingServer } from "../../../support/harness/servers.ts";
import { s3 } from "../../../src/witness/s3.ts";
import type { Subject } from "./subject.ts";

export const MINIO: Subject = {
  name: "MinIO",
  missing: () => missingServer("minio"),
  async start() {
    const driver = await import("npm:@aws-sdk/client-s3@3");
    const server = await startMinio();
    return {
      url: server.url,
      byUrl: () => Promise.resolve(s3(server.url, { proofs: false, driver })),
      byClient() {
        const endpoint = `http://${server.host}:${server.port}`;
        const credentials = { ...S3_LOGIN };
        const client = new driver.S3Client({ endpoint, region: "us-east-1", credentials, forcePathStyle: true });
        return Promise.resolve({
          witness: s3(client, { bucket: BUCKET, proofs: false, driver }),
          [Symbol.asyncDispose]: () => Promise.resolve(client.destroy()),
        });
      },
      async restart() {
        await server.stop();
        await server.start();
      },
      [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
    };
  },
};
