/**
 * A mock of a container's credential service and of an empty bucket. Importing it hides this machine's own
 * credentials from the SDK.
 *
 * @module
 */

import { once } from "node:events";
import { createServer } from "node:http";
import { S3_KIND } from "../../src/witness/s3/kind.ts";
import { driver, refusal } from "./s3_support.ts";
import { NEVER } from "./support.ts";

for (const name of Object.keys(Deno.env.toObject())) if (name.startsWith("AWS_")) Deno.env.delete(name);
Deno.env.set("AWS_EC2_METADATA_DISABLED", "true");
Deno.env.set("AWS_CONFIG_FILE", `${import.meta.dirname}/missing`);
Deno.env.set("AWS_SHARED_CREDENTIALS_FILE", `${import.meta.dirname}/missing`);
Deno.env.set("AWS_MAX_ATTEMPTS", "1");

export const MISSING = refusal(404, "NoSuchKey");
/** The ms for which the issued credentials are valid. */
export const LIFE = 6 * 3_600_000;

/**
 * Starts the mocks. The service issues KEY1, KEY2 and so on, unless `isIssuerDown`. The bucket notes each request's key
 * in `keys`, and answers with `reply`, which may also be "reset" or "silence".
 */
export async function startStore({ login = "", sdk = driver } = {}) {
  const store = { issued: 0, isIssuerDown: false, reply: MISSING, keys: [] };
  const server = createServer(({ url, headers }, response) => {
    if (url === "/credentials") {
      if (store.isIssuerDown) return response.writeHead(503).end();
      const Expiration = new Date(Date.now() + LIFE).toISOString();
      return response.end(
        JSON.stringify({ AccessKeyId: `KEY${++store.issued}`, SecretAccessKey: "s", Token: "t", Expiration }),
      );
    }
    const { reply } = store;
    store.keys.push(/Credential=(\w+)/u.exec(headers.authorization)[1]);
    if (reply === "reset") response.destroy();
    else if (reply !== "silence") {
      response.writeHead(reply.status, { connection: "close", ...reply.headers }).end(reply.body);
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${server.address().port}`;
  Deno.env.set("AWS_CONTAINER_CREDENTIALS_FULL_URI", `${origin}/credentials`);
  const connector = S3_KIND.through(sdk)(S3_KIND.readUrl(`s3://${login}bucket?endpoint=${origin}`, "URL"), {});
  const connect = () => {
    const closing = new AbortController();
    const link = connector.open({ closed: closing.signal, connectingTime: 60_000, warn() {} });
    return { read: () => link.read("key", NEVER), [Symbol.dispose]: () => closing.abort() };
  };
  return Object.assign(store, {
    connect,
    async readOnNewConnection() {
      using connection = connect();
      await connection.read();
    },
    [Symbol.dispose]() {
      server.close();
      server.closeAllConnections();
    },
  });
}

/** Stops `Date.now()` until disposal. Only a change of `now` moves it. */
export function stoppedDate() {
  const real = Date.now;
  const date = { now: real(), [Symbol.dispose]: () => void (Date.now = real) };
  Date.now = () => date.now;
  return date;
}
