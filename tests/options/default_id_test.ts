import { assertEquals, assertMatch } from "@std/assert";
import { capture, ROOT } from "../../support/base/process.ts";
import { readIdentity, shortHost } from "../../src/options/fields.ts";

Deno.test("the default id is the host name, the pid and random digits", () => {
  const { id, anonymous } = readIdentity({});
  assertEquals([id.slice(0, -8), anonymous], [`${shortHost(Deno.hostname())}-${Deno.pid}-`, true]);
  assertMatch(id, /-[0-9a-f]{8}$/u);
});

Deno.test("a host name loses its domain, odd characters, and its middle if it is long", () => {
  const cases = {
    "web-1.example.com": "web-1",
    "10.0.0.7": "10.0.0.7",
    "Ann’s Mac\x1b\n.local": "Ann-s-Mac",
    "服务器": "",
    "billing-invoice-reconciliation-worker-7d9f8b6c5d-x2k4p": "billing-invoice-reconcilia..8b6c5d-x2k4p",
  };
  assertEquals(Object.keys(cases).map(shortHost), Object.values(cases));
});

Deno.test("without Deno's permission, the default id leaves the host out", async () => {
  const script = `import { readIdentity } from "${new URL("../../src/options/fields.ts", import.meta.url)}";
    console.log(readIdentity({}).id.replace(Deno.pid, "PID"));`;
  const url = `data:text/javascript,${encodeURIComponent(script)}`;
  const { stdout, stderr } = await capture(Deno.execPath(), [
    "run",
    "--quiet",
    `--config=${ROOT}/deno.json`,
    "-R",
    url,
  ]);
  assertMatch(stdout, /^PID-[0-9a-f]{8}\n$/u, stderr);
});
