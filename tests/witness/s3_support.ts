/**
 * What the tests of S3 share: clients, and a proxy that makes MinIO behave like other stores and networks.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { createServer, type IncomingHttpHeaders, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { S3Client, S3ClientConfig } from "npm:@aws-sdk/client-s3@3";
import { BUCKET, S3_LOGIN, s3Url } from "../../support/harness/s3_servers.ts";
import type { Server } from "../../support/harness/servers.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { s3 } from "../../src/witness/s3.ts";

export const driver = await import("npm:@aws-sdk/client-s3@3");

/** Opens a client for a port on loopback. */
export function openClient({ port }: { readonly port: number }, config: S3ClientConfig = {}): S3Client & Disposable {
  const client = new driver.S3Client({
    endpoint: `http://127.0.0.1:${port}`,
    region: "us-east-1",
    credentials: { ...S3_LOGIN },
    forcePathStyle: true,
    ...config,
  });
  return Object.assign(client, { [Symbol.dispose]: () => client.destroy() });
}

/** Returns a new witness on the URL of a port on loopback. */
export function witnessAt({ port }: { readonly port: number }, path?: string): Witness {
  return s3(s3Url(`http://127.0.0.1:${port}`, path), { proofs: false, driver });
}

/** Sets the rights of the requests that come through a proxy. */
export async function allowProxies(server: Server, ...actions: readonly string[]): Promise<void> {
  using client = openClient(server);
  const Resource = [`arn:aws:s3:::${BUCKET}`, `arn:aws:s3:::${BUCKET}/*`];
  const Statement = [{ Effect: "Allow", Principal: "*", Action: actions, Resource }];
  const Policy = JSON.stringify({ Version: "2012-10-17", Statement });
  await client.send(new driver.PutBucketPolicyCommand({ Bucket: BUCKET, Policy }));
}

/** The rights that the documentation lists. */
export const RIGHTS = ["s3:GetObject", "s3:PutObject", "s3:ListBucket"];

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Uint8Array | string;
}

/** One request to a proxy. */
export interface Exchange {
  readonly method: string;
  readonly path: string;
  /** Whether it is a write, and not the probe's. */
  readonly isSwap: boolean;
  /** May be changed before `forward`. */
  readonly headers: IncomingHttpHeaders;
  readonly response: ServerResponse;
  forward(): Promise<Reply>;
}

/** Returns an error as S3 words it. */
export function refusal(status: number, code: string, more = ""): Reply {
  const body = `<Error><Code>${code}</Code><Message>Refused.</Message>${more}</Error>`;
  return { status, headers: { "content-type": "application/xml" }, body };
}

/** Starts a proxy. It drops the signature, which covers the headers. If `handle` gives no reply, it hangs up. */
export async function startProxy(
  server: Server,
  handle: (exchange: Exchange) => Reply | undefined | Promise<Reply | undefined>,
): Promise<{ readonly port: number } & Disposable> {
  const proxy = createServer(async (incoming, response) => {
    const { method = "", url: path = "", headers: { authorization: _, ...headers } } = incoming;
    try {
      const body = Buffer.concat(await Array.fromAsync(incoming));
      const forward = (): Promise<Reply> =>
        new Promise((resolve, reject) => {
          request({ host: server.host, port: server.port, method, path, headers }, (reply) => {
            Array.fromAsync(reply).then((parts) => {
              resolve({ status: reply.statusCode!, headers: reply.headers, body: Buffer.concat(parts) });
            }, reject);
          }).on("error", reject).end(body);
        });
      const isSwap = method === "PUT" && !path.includes("/probe");
      const reply = await handle({ method, path, isSwap, headers, response, forward });
      if (reply === undefined) response.destroy();
      else response.writeHead(reply.status, reply.headers).end(reply.body);
    } catch {
      response.destroy();
    }
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  return {
    port: (proxy.address() as AddressInfo).port,
    [Symbol.dispose]() {
      proxy.close();
      proxy.closeAllConnections();
    },
  };
}
