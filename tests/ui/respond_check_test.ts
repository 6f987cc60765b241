import { assert, assertEquals, assertExists, assertMatch, assertStringIncludes } from "@std/assert";
import { makeAssets } from "../../scripts/build_ui.ts";
import { servePage } from "../../support/harness/serve_page.ts";
import { ROOT } from "../../support/base/process.ts";
import { ASSETS } from "../../src/ui/assets.ts";
import { pageResponse } from "../../src/ui/respond.ts";

Deno.test("page: the served files match src/ui/page (deno task build:ui)", async () => {
  assert(
    await makeAssets() === await Deno.readTextFile(`${ROOT}/src/ui/assets.ts`),
    "src/ui/assets.ts is out of date: run deno task build:ui",
  );
});

Deno.test("page: it is served with its mode, and a policy that lets nothing in from elsewhere", async () => {
  for (const mode of ["member", "demo", "recorded"] as const) {
    const response = pageResponse("", mode);
    assertExists(response);
    assertEquals(response.headers.get("content-type"), "text/html; charset=utf-8");
    assertMatch(response.headers.get("content-security-policy") ?? "", /^default-src 'none'; script-src 'self';/);
    assertStringIncludes(await response.text(), `<html lang="en" data-mode="${mode}">`);
  }
});

Deno.test("page: it requests no missing or external files", async () => {
  const html = await pageResponse("", "member")?.text() ?? "";
  const asked = [...html.matchAll(/(?:src|href)="([^"#]+)"/g)].map(([, url]) =>
    new URLSearchParams(url).get("part") ?? url
  );
  assert(asked.includes("start.js"));
  assertEquals(ASSETS["start.js"]!.body.match(/^import /gm), null);
  assertEquals(asked.filter((path) => pageResponse(path, "member") === undefined), []);
  for (const { body } of Object.values(ASSETS)) {
    assertEquals(body.match(/https?:\/\/(?!www\.w3\.org\/2000\/svg)[^"\s]*/g), null);
  }
});

Deno.test("page: no inline script or style, which the policy would refuse", async () => {
  const html = await pageResponse("", "member")?.text() ?? "";
  assertEquals(html.match(/<style|<script(?![^>]*\ssrc=)|\sstyle=|\son\w+=/g), null);
});

Deno.test("page: other names are not served, including prototype property names", () => {
  for (const name of ["constructor", "__proto__", "../deno.json", "page.htm", "/"]) {
    assertEquals(pageResponse(name, "member"), undefined);
  }
});

Deno.test("page server: answers this machine's browser, and no page that another site has opened there", async () => {
  const server = servePage("recorded", 0, (name) => name === "story" ? new Response("once") : undefined);
  const statusOf = async (path: string, init?: RequestInit): Promise<number> => {
    const response = await fetch(`${server.url}${path}`, init);
    await response.body?.cancel();
    return response.status;
  };
  assertEquals(await statusOf(""), 200);
  assertEquals(await statusOf("?part=story"), 200);
  assertEquals(await statusOf("?part=elsewhere"), 404);
  assertEquals(await statusOf("?part=story", { headers: { origin: "http://evil.example" } }), 403);
  assertEquals(await statusOf("?part=story", { headers: { origin: new URL(server.url).origin } }), 200);
  const rebound = await Deno.connect({ hostname: "127.0.0.1", port: Number(new URL(server.url).port) });
  await rebound.write(new TextEncoder().encode("GET / HTTP/1.1\r\nhost: evil.example\r\nconnection: close\r\n\r\n"));
  const answer = new Uint8Array(12);
  await rebound.read(answer);
  assertEquals(new TextDecoder().decode(answer), "HTTP/1.1 403");
  rebound.close();
  await server.close();
});
