/** Tests the page as applications serve it. */

import { assert, assertEquals, assertMatch, assertStringIncludes, assertThrows } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:http";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { LoggedStore, overviewFrom, troubledCluster } from "./troubled_cluster.ts";

const OWN = { "x-democracy-page": "1" };

Deno.test("the page asks for nothing outside its own path", async () => {
  await using democracy = new FakeDemocracy();
  const handler = page(democracy);
  for (const path of ["/", "/admin/cluster", "/admin/cluster/", "/page.css"]) {
    const base = `http://app.example${path}`;
    const html = await (await handler(new Request(base))).text();
    const files = [...html.matchAll(/ (?:src|href)="([^"#]+)"/gu)].map(([, link]) => new URL(link!, base));
    assertEquals(files.map(({ pathname }) => pathname), [path, path, path, path]);
    const types = await Promise.all(
      files.map(async (url) => (await handler(new Request(url))).headers.get("content-type")),
    );
    assertMatch(types.join(), /svg.*css.*css.*javascript/u);
  }
  assertEquals((await handler(new Request("http://app.example/?part=constructor"))).status, 404);
});

Deno.test("commands are off by default, and only the page itself or a program may send one", async () => {
  await using cluster = await troubledCluster();
  const handler = page(cluster.democracy, { actions: true });
  const send = (headers: HeadersInit, { to = handler, method = "POST", query = "deed=pause&job=healthy" } = {}) =>
    to(new Request(`http://app.example/x?part=command&${query}`, { method, headers }));
  const refused = [
    send(OWN, { to: page(cluster.democracy) }),
    send({}),
    send({ ...OWN, "sec-fetch-site": "cross-site" }),
    send({ ...OWN, "sec-fetch-site": "same-site", origin: "http://app.example" }),
    send({ ...OWN, origin: "http://other.example" }),
    send({ ...OWN, origin: "http://app.example:8080" }),
    send({ ...OWN, origin: "null" }),
    send({ ...OWN, origin: "http://other.example", "x-forwarded-host": "other.example" }),
    send(OWN, { method: "GET" }),
    send(OWN, { query: "deed=remove&job=healthy" }),
    send(OWN, { query: "deed=pause&job=migration" }),
  ];
  const statuses = (await Promise.all(refused)).map(({ status }) => status);
  assertEquals(statuses, [403, 403, 403, 403, 403, 403, 403, 403, 405, 400, 409]);
  assertStringIncludes(await (await send(OWN, { query: "deed=pause&job=helthy" })).text(), "healthy");
  assertEquals((await overviewFrom(handler)).paused, 1);
  const proxied = { origin: "http://public.example", host: "public.example" };
  for (const headers of [{}, { "sec-fetch-site": "same-origin" }, { origin: "http://app.example" }, proxied]) {
    assertEquals((await send({ ...OWN, ...headers })).status, 200);
  }
  assertEquals((await overviewFrom(handler)).paused, 2);
});

Deno.test("a store's failure is a 503, and its error has no control or bidi characters", async () => {
  const store = new LoggedStore();
  store.read = () => Promise.reject(new Error("no\u202e\x1b"));
  const handler = page({ cluster: "shop", store }, { actions: true });
  const request = new Request("http://app.example/?part=command&deed=pause&job=a", { method: "POST", headers: OWN });
  const response = await handler(request);
  assertEquals(response.status, 503);
  for (const text of [await response.text(), (await overviewFrom(handler)).error]) {
    assertStringIncludes(text, "no\\u202e\\u001b");
  }
});

Deno.test("a read of the voters ends at its deadline, also if the store ignores its signal", async () => {
  const store = new LoggedStore();
  const { after } = SYSTEM_CLOCK;
  store.read = (key) => {
    if (key !== "shop") return Promise.resolve(undefined);
    // The next timer is this call's deadline. Only that one is cut short, so that the page still waits for the call.
    SYSTEM_CLOCK.after = (_ms, run) => (SYSTEM_CLOCK.after = after)(0, run);
    return new Promise(() => {});
  };
  try {
    assertStringIncludes((await overviewFrom(page({ cluster: "shop", store }))).error, "no answer within 10000 ms");
  } finally {
    SYSTEM_CLOCK.after = after;
  }
});

Deno.test("as the documented middleware it streams, and its streams end with the member", async () => {
  await using democracy = new FakeDemocracy();
  const server = createServer();
  const app = { use: (_path, _login, middleware) => server.on("request", middleware) };
  const example = await docBlock("js", 'import { page } from "@polis/democracy/ui";\n\napp.use(');
  new Function("app", "requireLogin", "page", "democracy", example.replace(/^import.*/u, ""))(
    app,
    null,
    page,
    democracy,
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${Object(server.address()).port}/admin/cluster`;
  try {
    assertMatch(await (await fetch(url)).text(), /^<!doctype html>/u);
    // More than may be open at once, so each must be released.
    for (let count = 0; count < 70; count++) {
      const { status, body } = await fetch(`${url}?part=changes`);
      await body!.cancel();
      assertEquals(status, 200);
    }
    const stream = await fetch(`${url}?part=changes`);
    await democracy.close();
    assertMatch(await stream.text(), /^event: story\n/u);
    const late = await fetch(url);
    assertEquals([late.status, await late.text()], [503, "The page or its member has closed\n"]);
  } finally {
    server.closeAllConnections();
    await once(server.close(), "close");
  }
});

Deno.test("wrong arguments are refused at once, without quoting a URL", () => {
  const source = { cluster: "shop", store: new LoggedStore() };
  for (const wrong of [undefined, { store: source.store }, { cluster: "shop", store: "postgres://a:secret@db" }]) {
    assert(!assertThrows(() => page(wrong as never), TypeError, "pass a Democracy").message.includes("secret"));
  }
  assertThrows(() => page(source, { actions: "false" } as never), TypeError, '"actions" must be true or false');
  assertThrows(() => page(source, { action: true } as never), TypeError, '"action"');
});

Deno.test("the documented Fastify route serves the page through the raw request and reply", async () => {
  await using democracy = new FakeDemocracy();
  const server = createServer();
  const fastify = {
    all: (_path, _options, route) => server.on("request", (raw, reply) => route({ raw }, { raw: reply, hijack() {} })),
  };
  const example = await docBlock("js", "const handler = page(democracy);\nfastify");
  new Function("fastify", "requireLogin", "page", "democracy", example)(fastify, undefined, page, democracy);
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const response = await fetch(`http://127.0.0.1:${Object(server.address()).port}/admin/cluster`);
    assertStringIncludes(await response.text(), "<html");
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
});

Deno.test("a store's error reads as in the log, and shows no password", async () => {
  const fail = () => Promise.reject(new Error("No route:\n\n  postgres://app:hunter2@db/shop"));
  const handler = page({ cluster: "shop", store: { read: fail, swap: fail } }, { actions: true });
  const command = new Request("http://app.example/?part=command&deed=pause&job=a", { method: "POST", headers: OWN });
  for (const text of [(await overviewFrom(handler)).error!, await (await handler(command)).text()]) {
    assertStringIncludes(text, "No route: postgres://app:***@db/shop");
  }
});
