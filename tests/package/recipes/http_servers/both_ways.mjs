// Sends requests to `mirror.mjs` on the leader, directly and through a follower, and prints those that differ.
// At the end it kills the leader during a download.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import process from "node:process";
import { buffer } from "node:stream/consumers";
import { finished } from "node:stream/promises";
import { constants, gunzipSync, gzipSync } from "node:zlib";
import { attachment, LONG, REPLIES, utf8 } from "./mirror.mjs";

/** `http2` is the scheme of a server that is asked in HTTP/2. `except` matches the names of shapes to leave out. */
const { leader, follower, base = "", http2: scheme, trustsProxies, except = "^$" } = JSON.parse(process.argv[2]);

const BYTES = { "content-type": "application/octet-stream" };
const FORGED = { "x-forwarded-for": "192.0.2.1", "x-forwarded-proto": "https", "x-forwarded-host": "other.test" };
const upload = (body, headers) => ({ method: "POST", body, headers: { ...BYTES, ...headers } });
/** In HTTP/1.1, Node's client decodes a file name that follows the length. */
const named = (name) => attachment(scheme ? name : utf8(name));

/** A `body` is sent with its length, and `parts` without. */
const SHAPES = {
  "JSON": upload('{"a":"€"}', { "content-type": "application/json" }),
  "upload of 0 bytes": upload(""),
  "upload of 200 kB": upload(Buffer.alloc(200_000, "ÿ")),
  "upload in parts": { method: "POST", headers: BYTES, parts: ["a", LONG] },
  "upload of no parts": { method: "POST", parts: [] },
  "encoded upload": upload(gzipSync(LONG), { "content-encoding": "gzip" }),
  "upload with a name in UTF-8": upload("a", named(utf8("报告.csv"))),
  "large upload with a name in UTF-8": upload(LONG.repeat(3), named(utf8("报告.csv"))),
  "upload with a name in Latin-1": upload("a", named("résumé.csv")),
  "DELETE with a body": { ...upload("a"), method: "DELETE" },
  "DELETE in parts": { method: "DELETE", headers: BYTES, parts: ["a", "b"] },
  "cookies": { headers: { cookie: ["a=1", utf8("name=José€")] } },
  "credentials": { headers: { authorization: "Bearer a", "x-note": "" } },
};
for (const path of ["a?", "a?b=1&b=2+3", "a//b", "a%2Fb%20c%25", "a;b=1", "a?q=[1]|^"]) SHAPES[`/${path}`] = { path };
for (const method of ["POST", "PUT", "PATCH", "DELETE"]) SHAPES[`${method} without a body`] = { method };
for (const reply of Object.keys(REPLIES)) {
  SHAPES[`GET ${reply}`] = { headers: { "x-reply": reply } };
  SHAPES[`HEAD ${reply}`] = { method: "HEAD", headers: { "x-reply": reply } };
  SHAPES[`POST ${reply}, gzip accepted`] = upload("a", { "x-reply": reply, "accept-encoding": "gzip" });
}
for (const [client, from] of Object.entries({ "the proxy": "127.0.0.5", "a stranger": "127.0.0.9" })) {
  SHAPES[`from ${client}`] = { from };
  SHAPES[`from ${client}, with all proxy headers`] = { from, headers: FORGED };
  SHAPES[`from ${client}, after two proxies`] = { from, headers: { "x-forwarded-for": ["192.0.2.1", "192.0.2.2"] } };
  for (const host of ["shop.test:8443", "shop", "a.test, b.test"]) {
    SHAPES[`from ${client}, for the host ${host}`] = { from, headers: { "x-forwarded-host": host } };
  }
  for (const [name, value] of Object.entries(FORGED)) {
    SHAPES[`from ${client}, with ${name}`] = { from, headers: { [name]: value } };
  }
}

/** Resolves with the status, the headers and the stream of the response. */
async function send({ port }, { method = "GET", path = "a", headers, body, parts, from: localAddress }) {
  const all = { ...body !== undefined && { "content-length": Buffer.byteLength(body) }, ...headers };
  const chunks = (parts ?? (body === undefined ? undefined : [body]))?.map((part) => Buffer.from(part));
  path = `${base}/orders/mirror/${path}`;
  let call;
  if (scheme) {
    const session = http2.connect(`${scheme}://127.0.0.1:${port}`, { localAddress, ca: readFileSync("authority.pem") });
    const pseudo = { ":method": method, ":path": path, ":authority": "shop.test" };
    call = session.on("error", () => {}).request({ ...pseudo, ...all }, { endStream: chunks === undefined });
  } else {
    call = http.request({
      host: "127.0.0.1",
      port,
      method,
      path,
      localAddress,
      headers: { host: "shop.test", ...all },
    });
    if (parts) call.setHeader("transfer-encoding", "chunked");
    else if (body === undefined) {
      for (const name of ["content-length", "transfer-encoding"]) call.removeHeader(name);
    }
  }
  for (const chunk of chunks ?? []) call.write(chunk);
  const [head] = await once(call.on("error", () => {}).end(), "response");
  return scheme
    ? { status: head[":status"], headers: head, stream: call }
    : { status: head.statusCode, headers: head.headers, stream: head };
}

function decode(bytes, headers) {
  const isEncoded = headers["content-encoding"] === "gzip";
  return (isEncoded ? gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }) : bytes).toString("latin1");
}

const without = (names, headers) => Object.fromEntries(Object.entries(headers).filter(([name]) => !names.test(name)));
/** How a message is framed and compressed may differ. */
const OF_RESPONSE = /^(:.*|connection|keep-alive|transfer-encoding|content-(length|encoding)|vary|date)$/u;
/** Next.js adds the port on which it listens. */
const OF_REQUEST = /^(:.*|connection|transfer-encoding|x-democracy-hop-.*|x-forwarded-port)$/u;

/** Returns what the client and the handler have seen. */
async function view(replica, shape) {
  const { status, headers: all, stream } = await send(replica, shape);
  const body = decode(await buffer(stream), all);
  const headers = without(OF_RESPONSE, all);
  // Hono's Node adapter gives a type to an empty stream.
  if (body === "") delete headers["content-type"];
  if (!body.startsWith('{"pid"')) return { status, headers, body };
  const seen = JSON.parse(Buffer.from(body, "latin1"));
  seen.headers = without(OF_REQUEST, { host: seen.headers[":authority"], ...seen.headers });
  // The framework's conclusions from these are in `client`. Without TLS, no request may gain a scheme.
  if (trustsProxies) seen.headers = without(/^x-forwarded-(for|host)/u, seen.headers);
  if (trustsProxies && (scheme || shape.headers?.["x-forwarded-proto"])) delete seen.headers["x-forwarded-proto"];
  return { status, headers, seen };
}

async function compare(shape) {
  const direct = await view(leader, shape);
  const reply = REPLIES[shape.headers?.["x-reply"]];
  if (reply) assert.equal(direct.status, reply[0]);
  else if (direct.status !== 415) assert.equal(direct.seen?.pid, leader.pid, JSON.stringify(direct));
  assert.deepEqual(await view(follower, shape), direct);
}

async function cutDownloads() {
  const downloads = [];
  for (const replica of [leader, follower]) {
    const { headers, stream } = await send(replica, { headers: { "x-reply": "endless", "accept-encoding": "gzip" } });
    let bytes = Buffer.alloc(0);
    const begun = Promise.withResolvers();
    stream.on("data", (chunk) => decode(bytes = Buffer.concat([bytes, chunk]), headers) === "begun" && begun.resolve());
    downloads.push(finished(stream).then(() => stream.rstCode ? "fails" : "succeeds", () => "fails"));
    await begun.promise;
  }
  process.kill(leader.pid, "SIGKILL");
  assert.deepEqual(await Promise.all(downloads), ["fails", "fails"]);
}

const scenes = Object.entries(SHAPES).map(([name, shape]) => [name, () => compare(shape)]);
scenes.push(["a download streams, and fails when the leader dies", cutDownloads]);
for (const [name, play] of scenes.filter(([name]) => !new RegExp(except, "u").test(name))) {
  const hangs = once(AbortSignal.timeout(30_000), "abort").then(() => assert.fail("It hangs"));
  await Promise.race([play(), hangs]).catch((error) => {
    console.log(`FAILED ${name}: ${error.message.slice(0, 1000)}`);
    process.exitCode = 1;
  });
}
process.exit();
