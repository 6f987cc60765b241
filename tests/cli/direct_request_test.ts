import { assertEquals, assertRejects } from "@std/assert";
import { directResponse, directStatus } from "../../src/cli/http/direct_request.ts";
import { MAX_RESPONSE_BYTES, ResponseReader } from "../../src/cli/http/response_reader.ts";

const OK = "HTTP/1.1 200 OK\r\n";
const CHUNKED = `${OK}Transfer-Encoding: chunked\r\n\r\n`;
const LOOPBACK = { hostname: "127.0.0.1", port: 0, onListen() {} };
const { signal } = new AbortController();

async function* pieces(text: string, size: number): AsyncGenerator<Uint8Array> {
  const bytes = new TextEncoder().encode(text);
  for (let start = 0; start < bytes.length; start += size) yield bytes.subarray(start, start + size);
}

async function read(connection: AsyncIterable<Uint8Array>): Promise<[number, string]> {
  const reader = new ResponseReader(connection);
  const head = await reader.head();
  return [head.status, await reader.text(head)];
}

Deno.test("a response is read in each framing, however it is split", async () => {
  const responses = [
    `${OK}Content-Length: 5\r\n\r\ncaféignored`,
    `${CHUNKED}2;note\r\nca\r\n3\r\nfé\r\n0\r\n\r\n`,
    "HTTP/1.0 200\n\ncafé",
    `HTTP/1.1 103 Early Hints\r\nContent-Length: 1\r\n\r\n${OK}\r\ncafé`,
  ];
  for (const text of responses) {
    for (const size of [1, 7, 1000]) assertEquals(await read(pieces(text, size)), [200, "café"], text);
  }
});

Deno.test("a response that is malformed or cut short is refused", async () => {
  const malformed = ["SSH-2.0\r\n", `${OK}Content-Length: -1\r\n\r\n`, `${CHUNKED}x\r\n`, `${CHUNKED}1\r\nab\r\n`];
  for (const text of [...malformed, "x".repeat(100_000)]) {
    await assertRejects(() => read(pieces(text, 1000)), Error, "not HTTP");
  }
  for (const text of ["", OK, `${OK}Content-Length: 5\r\n\r\nca`, `${CHUNKED}2\r\nca\r\n`]) {
    await assertRejects(() => read(pieces(text, 1000)), Error, "closed before");
  }
});

Deno.test("a response is limited in size", async () => {
  async function* tooLong(): AsyncGenerator<Uint8Array> {
    yield* pieces(`${OK}\r\n`, 1000);
    yield new Uint8Array(MAX_RESPONSE_BYTES);
  }
  await assertRejects(() => read(tooLong()), Error, "exceeds 64 MiB");
});

Deno.test("the status does not wait for the body, and an abort ends the wait for it", async () => {
  const stop = new AbortController();
  await using server = Deno.serve(LOOPBACK, ({ method }) => {
    if (method === "POST") stop.abort(new Error("enough"));
    return new Response(new ReadableStream({ start: (body) => body.enqueue(new Uint8Array(1)) }), { status: 202 });
  });
  const url = new URL(`http://127.0.0.1:${server.addr.port}/`);
  assertEquals(await directStatus(url, { signal }), 202);
  await assertRejects(() => directResponse(url, { method: "POST", signal: stop.signal }), Error, "enough");
});

Deno.test("a closed port is refused with the reason", async () => {
  const server = Deno.serve(LOOPBACK, () => new Response());
  const url = new URL(`http://localhost:${server.addr.port}/`);
  await server.shutdown();
  await assertRejects(() => directStatus(url, { signal }), Error, "ECONNREFUSED");
});
