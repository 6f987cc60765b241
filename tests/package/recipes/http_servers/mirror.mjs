// A route for each kind of server. It sends the reply that the header `x-reply` names, or tells what it has received.
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import process from "node:process";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";

/** Returns the UTF-8 of a text with one character for each byte, as a header holds it. */
export const utf8 = (text) => Buffer.from(text).toString("latin1");
export const attachment = (name) => ({ "content-disposition": `attachment; filename="${name}"` });
export const LONG = "tea ".repeat(2000);

const TEXT = { "content-type": "text/plain" };
const BYTES = { "content-type": "application/octet-stream" };
const NAMES = { latin: "résumé.csv", utf8: utf8("报告.csv") };
const BODIES = { text: "a,b", bytes: Buffer.from("a,b"), stream: ["a", ",b"], none: null };

/** The status, the headers and the body. An array is streamed. */
export const REPLIES = {
  short: [200, TEXT, "ok"],
  long: [200, { ...TEXT, etag: '"a"' }, LONG],
  sized: [200, { ...TEXT, "content-length": "8000" }, LONG],
  large: [200, BYTES, Buffer.alloc(3_000_000, "ÿ")],
  stream: [200, TEXT, [LONG, LONG]],
  events: [200, { "content-type": "text/event-stream" }, ["data: 1\n\n", "data: 2\n\n"]],
  encoded: [200, { ...TEXT, "content-encoding": "gzip" }, gzipSync(LONG)],
  created: [201, { location: "/orders/1", "x-note": "" }, null],
  "no content": [204, {}, null],
  range: [206, { ...TEXT, "content-range": "bytes 0-7999/9000" }, LONG],
  redirect: [
    303,
    { location: utf8("/café"), "set-cookie": ["a=1; Expires=Wed, 21 Oct 2099 07:28:00 GMT", "b=2"] },
    null,
  ],
  "not modified": [304, { etag: '"a"' }, null],
  busy: [503, { ...TEXT, "retry-after": "7" }, "later"],
  "file with a length": [200, { "content-length": "3", ...BYTES, ...attachment(utf8(NAMES.latin)) }, BODIES.bytes],
};
for (const [encoding, name] of Object.entries(NAMES)) {
  for (const [kind, body] of Object.entries(BODIES)) {
    REPLIES[`file name in ${encoding}, ${kind}`] = [200, { ...BYTES, ...attachment(name), "x-file": name }, body];
  }
}

/** `framework` is the request of Express or Fastify. */
function replyTo(method, url, headers, body, framework) {
  if (headers["x-reply"]) return REPLIES[headers["x-reply"]];
  const client = process.env.TRUSTS_PROXIES && [framework.ip, framework.protocol, framework.host];
  const hash = createHash("sha256").update(body).digest("hex");
  const target = url.replace(/^https?:\/\/[^/]*/u, "");
  const seen = { pid: process.pid, method, target, headers, client, body: `${body.length} bytes, ${hash}` };
  return [200, { "content-type": "application/json" }, JSON.stringify(seen)];
}

async function* slowly(parts) {
  for (const part of parts) yield await sleep(10, Buffer.from(part));
}

export async function nodeMirror(request, response) {
  if (request.headers["x-reply"] === "endless") {
    response.writeHead(200, TEXT).write("begun");
    return void response.flush?.();
  }
  const received = request.readableEnded ? JSON.stringify(request.body ?? null) : await buffer(request).catch(() => "");
  const [status, headers, body] = replyTo(request.method, request.url, request.headers, received, request);
  response.statusCode = status;
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  if (Array.isArray(body)) Readable.from(slowly(body)).pipe(response);
  else response.end(body ?? undefined);
}

/** A plugin, whose requests pass through Fastify's parsers. */
export function fastifyMirror(routes, _options, done) {
  routes.addContentTypeParser(BYTES["content-type"], { parseAs: "buffer" }, (_, body, done) => done(null, body));
  routes.all("/orders/mirror/*", (request, reply) => {
    if (request.headers["x-reply"] === "endless") return void nodeMirror(request.raw, reply.hijack().raw);
    const received = JSON.stringify(request.body ?? null);
    const [status, headers, body] = replyTo(request.method, request.url, request.headers, received, request);
    reply.code(status).headers(headers).send(Array.isArray(body) ? Readable.from(slowly(body)) : body ?? undefined);
  });
  done();
}

export async function fetchMirror(request) {
  if (request.headers.get("x-reply") === "endless") {
    return new Response(new ReadableStream({ start: (body) => body.enqueue(Buffer.from("begun")) }), { headers: TEXT });
  }
  const received = Buffer.from(await request.arrayBuffer());
  const sent = { host: new URL(request.url).host, ...Object.fromEntries(request.headers) };
  const [status, given, body] = replyTo(request.method, request.url, sent, received);
  const headers = Object.entries(given).flatMap(([name, values]) => [values].flat().map((value) => [name, value]));
  return new Response(Array.isArray(body) ? ReadableStream.from(slowly(body)) : body, { status, headers });
}
