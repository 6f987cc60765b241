/// <reference lib="deno.unstable" />
/**
 * S3 and Deno KV. Each server has one login, so a second server refuses it.
 *
 * @module
 */

import { denoKv } from "../../../src/witness/deno_kv.ts";
import { s3 } from "../../../src/witness/s3.ts";
import { KV_TOKEN, startKvConnect } from "../../../support/harness/deno_kv_servers.ts";
import { BUCKET, startMinio } from "../../../support/harness/s3_servers.ts";
import type { Server } from "../../../support/harness/servers.ts";
import { driver, openClient, witnessAt } from "../s3_support.ts";
import { type Fault, NO_PROOFS, type Servers, type Store } from "./store.ts";

const without = ["noPassword", "lockedRows", "lockedTable", "replica", "full"] as const;

function serversOf(primary: Server, stranger: Server): Servers {
  const wrongPassword: Fault = ({ relay }) => {
    const undo = relay.divert(stranger);
    // Each request has the login, so no connection may stay with the other server.
    relay.cut();
    return () => {
      undo();
      relay.cut();
    };
  };
  return { port: primary.port, primary, faults: { wrongPassword, failingCalls: wrongPassword } };
}

export const S3: Store = {
  name: "S3",
  needs: ["minio"],
  without,
  clients: {
    "URL": { open: (seat) => ({ witness: witnessAt(seat, `${BUCKET}/${seat.name}`) }) },
    "S3Client": {
      isShared: true,
      open(seat) {
        const client = openClient(seat);
        return {
          witness: s3(client, { ...NO_PROOFS, bucket: BUCKET, prefix: seat.name, driver }),
          use: async () => void await client.send(new driver.HeadBucketCommand({ Bucket: BUCKET })),
          end: () => client.destroy(),
        };
      },
    },
  },
  start: async (stack) =>
    serversOf(stack.use(await startMinio()), stack.use(await startMinio({ MINIO_ROOT_PASSWORD: "another secret" }))),
};

export const DENO_KV: Store = {
  name: "Deno KV",
  needs: [],
  without,
  clients: {
    "URL": { keepsSilent: true, open: ({ port }) => ({ witness: denoKv(`http://127.0.0.1:${port}/`, NO_PROOFS) }) },
    "open Kv": {
      staysSilent: true,
      isShared: true,
      async open({ port }) {
        const kv = await Deno.openKv(`http://127.0.0.1:${port}/`);
        return { witness: denoKv(kv, NO_PROOFS), use: () => kv.get(["orders"]), end: () => kv.close() };
      },
    },
  },
  async start(stack) {
    Deno.env.set("DENO_KV_ACCESS_TOKEN", KV_TOKEN);
    return serversOf(stack.use(await startKvConnect()), stack.use(await startKvConnect({}, "another-token")));
  },
};
