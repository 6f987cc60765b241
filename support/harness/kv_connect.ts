/// <reference lib="deno.unstable" />
/**
 * A program that serves as much of KV Connect as the witness needs: reading one key, and setting one after one check.
 * Its arguments are the host, port, file and token. After a request for `/lose-reply`, it applies the next write and
 * answers that it has failed. After one for `/fail`, it fails all reads and writes until one for `/recover`.
 *
 * @module
 */

import { Buffer } from "node:buffer";

/** The numbers of the protocol's enumerations. */
const CODES = { success: 1, checkFailure: 2, bytes: 3 };

/** Returns the fields of a Protobuf message that hold bytes, by number. */
function fieldsOf(message: Uint8Array = new Uint8Array()): Record<number, Uint8Array> {
  const fields: Record<number, Uint8Array> = {};
  let at = 0;
  const readVarint = (): number => {
    const byte = message[at++] ?? 0;
    return byte < 128 ? byte : byte - 128 + 128 * readVarint();
  };
  while (at < message.length) {
    const [tag, number] = [readVarint(), readVarint()];
    if (tag % 8 === 2) fields[tag >> 3] = message.slice(at, at += number);
  }
  return fields;
}

function varint(value: number): number[] {
  return value < 128 ? [value] : [value % 128 + 128, ...varint(value >> 7)];
}

function field(number: number, value: number | ArrayLike<number>): number[] {
  if (typeof value === "number") return [number << 3, ...varint(value)];
  return [number << 3 | 2, ...varint(value.length), ...Array.from(value)];
}

async function snapshotRead(kv: Deno.Kv, request: Uint8Array): Promise<number[]> {
  const key = fieldsOf(fieldsOf(request)[1])[1]!;
  const { value, versionstamp } = await kv.get<Uint8Array>([key]);
  const entries = versionstamp === null ? [] : field(1, [
    ...field(1, key),
    ...field(2, value),
    ...field(3, CODES.bytes),
    ...field(4, Buffer.from(versionstamp, "hex")),
  ]);
  return [...field(1, entries), ...field(4, 1), ...field(8, CODES.success)];
}

async function atomicWrite(kv: Deno.Kv, request: Uint8Array): Promise<number[]> {
  const parts = fieldsOf(request);
  const [check, mutation] = [fieldsOf(parts[1]), fieldsOf(parts[2])];
  const result = await kv.atomic()
    .check({ key: [check[1]!], versionstamp: Buffer.from(check[2] ?? []).toString("hex") || null })
    .set([mutation[1]!], fieldsOf(mutation[2])[1] ?? new Uint8Array())
    .commit();
  if (!result.ok) return field(1, CODES.checkFailure);
  return [...field(1, CODES.success), ...field(2, Buffer.from(result.versionstamp, "hex"))];
}

if (import.meta.main) {
  const [hostname, port, file, token] = Deno.args;
  const kv = await Deno.openKv(file);
  let fault = "/recover";
  // With --quiet, Deno does not print this line itself.
  const onListen = (): void => console.log("Listening");
  Deno.serve({ hostname, port: Number(port), onListen }, async (request) => {
    const { pathname } = new URL(request.url);
    const body = new Uint8Array(await request.arrayBuffer());
    if (["/lose-reply", "/fail", "/recover"].includes(pathname)) return new Response(fault = pathname);
    if (request.headers.get("authorization") !== `Bearer ${token}`) return new Response("Bad token", { status: 401 });
    if (pathname === "/") {
      return Response.json({
        version: 3,
        databaseId: "00000000-0000-0000-0000-000000000000",
        endpoints: [{ url: "/data", consistency: "strong" }],
        token,
        expiresAt: new Date(Date.now() + 3_600_000).toISOString(),
      });
    }
    if (fault === "/fail") return new Response("Failing", { status: 503 });
    const isWrite = pathname === "/data/atomic_write";
    const reply = await (isWrite ? atomicWrite : snapshotRead)(kv, body);
    if (isWrite && fault === "/lose-reply") {
      fault = "/recover";
      return new Response("Lost", { status: 502 });
    }
    return new Response(new Uint8Array(reply), { headers: { "content-type": "application/x-protobuf" } });
  });
}
