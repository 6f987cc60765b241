/** Tests which requests follow the proxy variables in Deno. `tests/package/npm/suite/proxy.mjs` does so in Node and Bun. */

import { assertEquals, assertRejects } from "@std/assert";
import { Command, runCli } from "../../support/harness/command.ts";
import { capture } from "../../support/base/process.ts";
import { until } from "../../support/harness/waiting.ts";
import { isThisMachine } from "../../src/cli/check/probe.ts";
import { directStatus } from "../../src/cli/http/direct_request.ts";
import { makeCertificate } from "../kubernetes/fake/certificate.ts";
import { type Tool, toolTest } from "../tools.ts";

const OPENSSL: Tool = { program: "openssl", probe: ["version"], debian: "openssl" };
const ALONE = ["--source=127.0.0.1:0", "--peers=", "--interval=50ms", "--timeout=2m", "--quarantine=until-idle"];

/** A server that answers every request itself, and lists them. It also poses as a proxy. */
function recorder(body: unknown = {}) {
  const seen: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ method, url, headers }) => {
    seen.push(`${method} ${url} ${headers.get("authorization") ?? ""}`.trimEnd());
    return Response.json(body);
  });
  return { seen, url: `http://127.0.0.1:${server.addr.port}`, [Symbol.asyncDispose]: () => server.shutdown() };
}

function through(url: string): Record<string, string> {
  const variables = { HTTP_PROXY: url, http_proxy: url, HTTPS_PROXY: url, ALL_PROXY: url, NO_PROXY: "", no_proxy: "" };
  return { ...variables, NODE_USE_ENV_PROXY: "1", DENO_NO_UPDATE_CHECK: "1" };
}

async function passCheck(url: string, environment: Record<string, string>): Promise<void> {
  const command = new Command(["join", ...ALONE, `--check=${url}`, "--check-interval=1m"], environment);
  await until("the check passes", () => command.stderr.includes("The check passes"), 60_000)
    .finally(() => command.kill());
}

// Fills Deno's module cache, which it could not do through the mock proxy.
await runCli(["--version"]);

Deno.test("status, cordon and uncordon go direct", async () => {
  await using proxy = recorder();
  await using sidecar = recorder({
    id: "m0",
    eligible: false,
    members: [],
    leading: false,
    leader: null,
    quorum: { voters: [] },
    elections: [],
  });
  const environment = { ...through(proxy.url), DEMOCRACY_RESIGN_TOKEN: "sesame" };
  const ends = await Promise.all(
    ["status", "cordon", "uncordon"].map((verb) => runCli([verb, sidecar.url], environment)),
  );
  assertEquals(proxy.seen, []);
  assertEquals(ends.map(({ code }) => code), [3, 0, 0]);
  assertEquals(sidecar.seen.sort(), [
    `GET ${sidecar.url}/state`,
    `POST ${sidecar.url}/cordon Bearer sesame`,
    `POST ${sidecar.url}/uncordon Bearer sesame`,
  ]);
});

Deno.test("a check goes direct to this machine, and through the proxy to another host", async () => {
  await using proxy = recorder();
  await using application = recorder();
  const local = `${application.url.replace("127.0.0.1", "localhost")}/healthz?deep=1`;
  await Promise.all([local, "http://app.invalid/healthz"].map((url) => passCheck(url, through(proxy.url))));
  assertEquals([application.seen, proxy.seen], [[`GET ${local}`], ["GET http://app.invalid/healthz"]]);
});

await toolTest(OPENSSL, "a check over TLS goes direct to this machine, and verifies the certificate", async () => {
  const cwd = await Deno.makeTempDir({ prefix: "democracy_" });
  try {
    await capture("openssl", [
      ...["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=app", "-keyout", "key", "-out", "cert"],
      ...["-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=critical,CA:FALSE"],
    ], { cwd });
    const tls = { cert: await Deno.readTextFile(`${cwd}/cert`), key: await Deno.readTextFile(`${cwd}/key`) };
    await using proxy = recorder();
    await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, ...tls, onListen() {} }, () => new Response());
    const url = `https://127.0.0.1:${server.addr.port}/`;
    await assertRejects(() => directStatus(new URL(url), new AbortController()), Error, "certificate");
    await Deno.writeTextFile(`${cwd}/other`, makeCertificate().certificate);
    await passCheck(url, { ...through(proxy.url), DENO_CERT: `${cwd}/cert`, NODE_EXTRA_CA_CERTS: `${cwd}/other` });
    assertEquals(proxy.seen, []);
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
});

Deno.test("this machine is known by each of its spellings", () => {
  const names = ["localhost", "LOCALHOST.", "app.localhost"];
  const own = [...names, "127.0.0.1", "127.9.8.7", "127.1", "0.0.0.0", "[::]", "[0::1]", "[::ffff:127.0.0.1]"];
  const others = ["10.0.0.7", "[fd00::1]", "127.example", "localhost.example", "notlocalhost"];
  assertEquals([...own, ...others].filter((host) => isThisMachine(new URL(`http://${host}/`))), own);
});
