/**
 * Mocks of the services that issue credentials, and of an empty bucket. Importing it hides this machine's own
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

function issue(number) {
  const Expiration = new Date(Date.now() + LIFE).toISOString();
  return { AccessKeyId: `KEY${number}`, SecretAccessKey: "s", Token: "t", SessionToken: "t", Expiration };
}

function stsReply(credentials) {
  const tag = (name, text) => `<${name}>${text}</${name}>`;
  const fields = Object.entries(credentials).map((entry) => tag(...entry)).join("");
  return tag("AssumeRoleWithWebIdentityResponse", tag("AssumeRoleWithWebIdentityResult", tag("Credentials", fields)));
}

/** Makes the SDK ask STS with a token file, as on EKS, or else the container's service. */
function useIssuer(origin, isSts) {
  Deno.env.set("AWS_CONTAINER_CREDENTIALS_FULL_URI", `${origin}/credentials`);
  Deno.env.set("AWS_ENDPOINT_URL_STS", `${origin}/sts`);
  Deno.env.set("AWS_ROLE_ARN", "arn:aws:iam::000000000000:role/app");
  if (isSts) Deno.env.set("AWS_WEB_IDENTITY_TOKEN_FILE", import.meta.filename);
  else Deno.env.delete("AWS_WEB_IDENTITY_TOKEN_FILE");
}

/**
 * Starts the mocks. The `issuer` is "up", "down" or "silent", and issues KEY1, KEY2 and so on. The bucket notes each
 * request's key in `keys`. It refuses the key `expired`, and otherwise gives `reply`, which may be "reset" or "silence".
 */
export async function startStore({ login = "", sdk = driver, isSts = false } = {}) {
  const store = { issued: 0, issuer: "up", reply: MISSING, expired: undefined, keys: [] };
  const server = createServer(({ url, headers }, response) => {
    if (/^\/(?:credentials|sts)/u.test(url)) {
      if (store.issuer === "down") response.writeHead(503).end();
      if (store.issuer === "up") response.end((isSts ? stsReply : JSON.stringify)(issue(++store.issued)));
      return;
    }
    const [, key] = /Credential=(\w+)/u.exec(headers.authorization);
    store.keys.push(key);
    const reply = key === store.expired ? refusal(400, "ExpiredToken") : store.reply;
    if (reply === "reset") response.destroy();
    else if (reply !== "silence") {
      response.writeHead(reply.status, { connection: "close", ...reply.headers }).end(reply.body);
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${server.address().port}`;
  useIssuer(origin, isSts);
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
