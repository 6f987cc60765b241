import { assertEquals, assertRejects } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:net";
import { directResponse, directStatus, MAX_RESPONSE_BYTES } from "../../src/cli/http/direct_request.ts";

const OK = "HTTP/1.1 200 OK\r\n";
const LOOPBACK = { hostname: "127.0.0.1", port: 0, onListen() {} };
const { signal } = new AbortController();

/** Asks a server that answers with these bytes, and hangs up. */
async function ask(direct, ...parts) {
  const server = createServer((socket) =>
    socket.on("error", () => {}).once("data", () => {
      for (const part of parts) socket.write(part);
      socket.end();
    })
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://127.0.0.1:${server.address().port}/`);
  return await direct(url, { signal }).finally(() => once(server.close(), "close"));
}

Deno.test("a shell script's response and one with large headers are read", async () => {
  for (const head of ["HTTP/1.0 200\n\n", `${OK}Content-Security-Policy: ${"x".repeat(50_000)}\r\n\r\n`]) {
    assertEquals(await ask(directResponse, head, "café"), { status: 200, text: "café" });
  }
});

Deno.test("a status counts although the body after it is malformed", async () => {
  assertEquals(await ask(directStatus, "HTTP/1.1 204 No Content\r\n\r\nfine"), 204);
  assertEquals(await ask(directStatus, `${OK}Content-Length: 2\r\n\r\nfine\n`), 200);
});

Deno.test("a response that is malformed, cut short or too long is refused", async () => {
  for (const text of ["SSH-2.0\r\n", "", OK]) await assertRejects(() => ask(directResponse, text), Error);
  await assertRejects(() => ask(directResponse, `${OK}Content-Length: 5\r\n\r\nca`), Error, "closed before");
  await assertRejects(
    () => ask(directResponse, `${OK}\r\n`, new Uint8Array(MAX_RESPONSE_BYTES + 1)),
    Error,
    "exceeds 64 MiB",
  );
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
