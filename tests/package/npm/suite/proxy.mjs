// Requests to a sidecar or to loopback ignore the proxy variables, which each runtime reads in its own way.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const PROGRAM = fileURLToPath(new URL("./node_modules/.bin/democracy", import.meta.url));
const ALONE = ["--source=127.0.0.1:0", "--peers=", "--interval=100ms", "--timeout=10s", "--quarantine=until-idle"];
const STATE = {
  id: "m0",
  eligible: false,
  members: [],
  leading: false,
  leader: { id: "m0", source: "127.0.0.1:1", token: 1 },
  quorum: { voters: [] },
  elections: [],
};

async function recorder() {
  const seen = [];
  const server = createServer(({ method, url, headers }, response) => {
    seen.push(`${method} ${url} ${headers.authorization ?? ""}`.trimEnd());
    response.end(JSON.stringify(STATE));
  }).on("connect", ({ url }, socket) => {
    seen.push(`CONNECT ${url}`);
    socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { server, seen, url: `http://127.0.0.1:${server.address().port}` };
}

test("--check, status and cordon go direct", { timeout: 90_000 }, async () => {
  const [proxy, target] = await Promise.all([recorder(), recorder()]);
  const variables = { HTTP_PROXY: proxy.url, http_proxy: proxy.url, NO_PROXY: "a.invalid", no_proxy: "a.invalid" };
  const env = { ...process.env, ...variables, NODE_USE_ENV_PROXY: "1", DEMOCRACY_RESIGN_TOKEN: "sesame" };
  const run = (...args) => promisify(execFile)(process.execPath, [PROGRAM, ...args], { env, timeout: 60_000 });
  try {
    await Promise.all([
      run("status", target.url),
      run("cordon", target.url),
      run("exec", ...ALONE, "--once", `--check=${target.url}/healthz`, "--check-interval=1m", "--", "true"),
    ]);
    assert.deepEqual(proxy.seen, []);
    assert.deepEqual(target.seen.sort(), ["GET /healthz", "GET /state", "POST /cordon Bearer sesame"]);
  } finally {
    for (const { server } of [proxy, target]) server.close();
  }
});
