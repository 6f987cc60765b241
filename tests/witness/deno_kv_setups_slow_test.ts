/// <reference lib="deno.unstable" />
import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { KV_TOKEN, startKvConnect } from "../../support/harness/deno_kv_servers.ts";
import { capture, LOOPBACK_ONLY, type RunResult } from "../../support/base/process.ts";
import { installBundle } from "../bundled.ts";
import { QUICK } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";
import { Democracy } from "../../mod.ts";
import { denoKv } from "../../src/witness/deno_kv.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { DENO_KV_FILE } from "./subjects/deno_kv.ts";
import { NEVER, serverTest } from "./support.ts";
import { skipIf } from "../tools.ts";

const PLAIN = { proofs: false };
const INSTALLED = await installBundle("witness", ["@deno/kv"]);
const IN_DENO = [Deno.execPath(), "run", "-A", "--quiet", "--no-config", "--unstable-kv"];
const IN_NODE = ["node"];

/** Runs a program that has `denoKv`, `Democracy` and `signal` of the bundled package. It must end by itself. */
async function run(runtime: readonly string[], text: string, env: Record<string, string> = {}): Promise<RunResult> {
  const file = `${INSTALLED}/${crypto.randomUUID()}.mjs`;
  await Deno.writeTextFile(
    file,
    `import { Democracy } from "./package/mod.js";
    import { denoKv } from "./package/witness.js";
    const { signal } = new AbortController();
    ${text}`,
  );
  const [program = "", ...args] = runtime;
  const result = await capture(program, [...args, file], {
    cwd: INSTALLED,
    env: { ...LOOPBACK_ONLY, DENO_KV_ACCESS_TOKEN: KV_TOKEN, ...env },
    timeout: 60_000,
  });
  assert(result.ok, `${result.timedOut ? "it did not end: " : ""}${result.stderr}`);
  return result;
}

await serverTest([], "denoKv: processes of Deno and Node open a new database at once, and lose no write", async () => {
  await using file = await DENO_KV_FILE.start();
  await using server = await startKvConnect();
  Deno.env.set("DENO_KV_ACCESS_TOKEN", KV_TOKEN);
  for (const url of [file.url, server.url]) {
    const program = `const witness = denoKv(${JSON.stringify(url)}, { proofs: false });
      for (let added = 0; added < 50;) {
        const text = await witness.read("count", signal);
        if (await witness.swap("count", text, (parseInt(text ?? "0") + 1) + " " + process.pid, signal)) added++;
      }`;
    await Promise.all([IN_DENO, IN_NODE, IN_DENO, IN_NODE].map((runtime) => run(runtime, program)));
    assertMatch(await denoKv(url, PLAIN).read("count", NEVER) ?? "", /^200 /u);
  }
});

await serverTest([], "denoKv: a server that is down keeps no process alive", async () => {
  await using server = await startKvConnect();
  await server.stop();
  const program = `await denoKv("${server.url}").read("billing", signal).catch(({ message }) => console.log(message));`;
  for (const runtime of [IN_DENO, IN_NODE]) assertMatch((await run(runtime, program)).stdout, /refused/iu);
});

await serverTest([], "denoKv: the calls that Deno repeats for ever do not pile up", async () => {
  await using server = await startKvConnect();
  const program = `let opened = 0;
    const witness = denoKv("${server.url}", { proofs: false, driver: { openKv: (url) => (opened++, Deno.openKv(url)) } });
    const read = (ms) => witness.read("billing", AbortSignal.timeout(ms)).then(() => "", ({ message }) => message);
    await (await fetch("${server.url}fail")).text();
    for (let call = 0; call < 20; call++) await read(100);
    if (opened > 4) throw new Error(opened + " clients are repeating a call");
    await (await fetch("${server.url}recover")).text();
    while (await read(5000) !== "") await new Promise((resolve) => setTimeout(resolve, 20));`;
  await run(IN_DENO, program);
});

await serverTest([], "denoKv: Deno names a missing flag or permission", async () => {
  await using store = await DENO_KV_FILE.start();
  const witness = `denoKv(${JSON.stringify(store.url)})`;
  const join = `await new Democracy({ cluster: "billing", source: "127.0.0.1:0", witness: ${witness} }).ready
    .catch(({ name, message }) => console.log(name, message));`;
  assertMatch((await run(IN_DENO.slice(0, -1), join)).stdout, /^WitnessError .*--unstable-kv/u);
  const read = `await ${witness}.read("billing", signal).catch(({ message }) => console.log(message));`;
  assertStringIncludes((await run(IN_DENO.with(2, "--allow-read"), read)).stdout, "--allow-write");
});

/** Returns what a member with this argument for `denoKv` says in a container. */
async function warningsOf(
  runtime: readonly string[],
  given: string,
  env: Record<string, string> = {},
): Promise<string> {
  const program = `const witness = denoKv(${given}, { proofs: false });
    const democracy = new Democracy({ cluster: "billing", source: "127.0.0.1:0", timeout: ${QUICK.timeout}, witness });
    await democracy.lead(() => {});
    await democracy.close();`;
  return (await run(runtime, program, { container: "test", DENO_KV_ACCESS_TOKEN: "", ...env })).stderr;
}

await serverTest([], "denoKv: a database in memory gets a warning in Node", async () => {
  assertStringIncludes(await warningsOf(IN_NODE, 'await (await import("@deno/kv")).openKv()'), "in memory");
});

Deno.test({
  ...skipIf(
    (Deno.build.os !== "linux" || Deno.statSync("/var/tmp").dev !== Deno.statSync("/").dev) &&
      "/var/tmp is not on the root file system of Linux",
    "denoKv: a container's own file gets a warning, and one on a volume none",
  ),
  async fn() {
    for (const [dir, isOwn] of [["/var/tmp", true], ["/dev/shm", false]] as const) {
      const folder = await Deno.makeTempDir({ dir, prefix: "democracy_kv_" });
      try {
        const warnings = await Promise.all([
          warningsOf(IN_DENO, `"${folder}/deno"`),
          warningsOf(IN_NODE, `"${folder}/node"`),
          warningsOf(IN_DENO, "await Deno.openKv()", { DENO_DIR: folder }),
        ]);
        for (const text of warnings) assertMatch(text, isOwn ? /inside this container/u : /^$/u);
      } finally {
        await Deno.remove(folder, { recursive: true });
      }
    }
  },
});

await serverTest([], "denoKv: a newcomer with another database fails, if it hears the leader", async () => {
  using one = await Deno.openKv(":memory:");
  using other = await Deno.openKv(":memory:");
  const peers = await freeAddresses(2);
  const join = (kv: Deno.Kv, source: string): Democracy =>
    new Democracy({ ...QUICK, cluster: "billing", source, peers, witness: denoKv(kv, PLAIN) });
  await using first = join(one, peers[0]!);
  await until("a leader", () => first.isLeader());
  await using second = join(other, peers[1]!);
  const errors: string[] = [];
  second.on("error", (error) => errors.push(String(error)));
  await until("an error", () => errors.length > 0);
  assertMatch(errors[0]!, /^WitnessError: .* writes to another store than this member/u);
  assertEquals(second.isLeader(), false);
});

await serverTest([], "docs/setups/deno-kv.md: the programs lead", async () => {
  await using store = await DENO_KV_FILE.start();
  const examples = [
    await docBlock("js", 'import { denoKv } from "@polis/democracy/witness"; // run Deno'),
    await docBlock("js", 'import { denoKv } from "@polis/democracy/witness"; // with an open'),
  ];
  for (const example of examples) {
    const program = example.replace(/^import .*/gmu, "").replace('cluster: "billing"', 'source: "127.0.0.1:0", $&')
      .replace(/denoKv\([\w.]+/u, "$&, { proofs: false }");
    const { stdout } = await run(IN_DENO, program, { DENO_KV_URL: store.url.slice("denokv:".length) });
    assertMatch(stdout, /Leading under token \d+/u);
    const unset = `delete process.env.DENO_KV_URL; try { ${program} } catch ({ message }) { console.log(message); }`;
    assertMatch((await run(IN_DENO, unset)).stdout, /DENO_KV_URL (?:is )?not set/u);
  }
});

await serverTest([], "denoKv: the package needs no serializer of V8, which Bun lacks", async () => {
  await using file = await DENO_KV_FILE.start();
  using kv = await Deno.openKv(file.url.replace("denokv:", ""));
  await kv.set(["democracy", "foreign"], "a string");
  const program = `globalThis.Bun = {};
    const witness = denoKv(${JSON.stringify(file.url)}, { proofs: false });
    await witness.swap("k", undefined, "text", signal);
    console.log(await witness.read("k", signal), await witness.swap("foreign", undefined, "", signal).catch(String));`;
  assertMatch((await run(IN_NODE, program)).stdout, /^text .*holds something else/u);
});
