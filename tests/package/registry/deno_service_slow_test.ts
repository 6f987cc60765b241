/**
 * Runs `examples/deno` with the package from JSR, and with the fixed voters and permissions of docs/frameworks/deno.md.
 */

import { assertEquals, assertMatch } from "@std/assert";
import config from "../../../deno.json" with { type: "json" };
import { commandsLike, docBlock } from "../../../support/harness/doc_pages.ts";
import { readExample } from "../../examples.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { capture, follow, mustRun } from "../../../support/base/process.ts";
import { freePort } from "../../../support/harness/servers.ts";
import { until } from "../../../support/harness/waiting.ts";
import { startRegistry } from "./registry.ts";

/**
 * The registry on loopback takes the place of JSR, so the real @std/log runs only if this is a file URL. That package
 * has left Deno's standard library, but its version 0.224.14 works.
 */
const STD_LOG = Deno.env.get("STD_LOG");
const STAND_IN = `const to = (level: string) => (message: string) => console.log(level, message);
  export const getLogger = () =>
    ({ levelName: "INFO", handlers: [], debug() {}, info: to("INFO"), warn: to("WARN"), error: to("ERROR") });`;
const LIMIT = 60_000;

Deno.test("the documented Deno service", async (t) => {
  await using registry = await startRegistry();
  using project = temporaryFolder();
  const { cwd } = project;
  const options = { cwd, env: { JSR_URL: registry.url, DENO_DIR: `${cwd}/cache`, NO_COLOR: "1" } };
  const ports = [await freePort(), await freePort(), await freePort()];
  const moved = (text) => text.replaceAll(/\b700([123])\b/gu, (_, number) => ports[number - 1]);
  const log = STD_LOG?.startsWith("file:") ? STD_LOG : "./log.ts";
  const imports = { [config.name]: `jsr:${config.name}`, "@std/log": log };
  const files = {
    "deno.json": JSON.stringify({ imports, minimumDependencyAge: config.minimumDependencyAge }),
    "log.ts": STAND_IN,
    "options.ts": moved(await docBlock("ts", "// options.ts")),
    "service.ts": readExample("deno/service.ts"),
    "listener.ts": readExample("deno/listener.ts"),
  };
  for (const [name, text] of Object.entries(files)) Deno.writeTextFileSync(`${cwd}/${name}`, text);
  await mustRun(Deno.execPath(), ["check", "service.ts", "listener.ts"], options);
  const [command] = await commandsLike(/^deno run .* service\.ts 7001$/u);
  const args = moved(command).split(" ").slice(1);

  await t.step("one of three leads and hands over, and every worker hears of it", async () => {
    await using stack = new AsyncDisposableStack();
    let replicas = ports.map((port) => {
      const replica = { port, output: "" };
      replica.child = follow(Deno.execPath(), args.with(-1, `${port}`), options, (text) => replica.output += text);
      stack.defer(() => (replica.child.kill(), replica.child.ended));
      return replica;
    });
    const heard = ({ output }) => [...output.matchAll(/The worker hears that (\S+) leads/gu)].at(-1)?.[1];
    const agreed = () =>
      replicas.find(({ port, output }) =>
        output.includes("Sending invoices") && replicas.every((each) => heard(each) === `replica-${port}`)
      );
    await until("all serve", () => replicas.every(({ output }) => output.includes("Listening on")), LIMIT);
    for (const signal of ["SIGINT", "SIGTERM"]) {
      await until("a leader that every worker names", agreed, LIMIT).catch((cause) => {
        throw new Error(replicas.map(({ output }) => output).join("\n"), { cause });
      });
      const leader = agreed();
      for (const { port } of replicas) {
        assertEquals(await (await fetch(`http://127.0.0.1:${port}`)).json(), { leading: port === leader.port });
      }
      Deno.kill(leader.child.pid, signal);
      assertEquals((await leader.child.ended).code, 0, leader.output);
      assertMatch(leader.output, /^INFO This member was elected/mu);
      replicas = replicas.filter((each) => each !== leader);
    }
  });
  for (const flag of args.filter((arg) => arg.startsWith("-"))) {
    const [, permission] = /^--allow-(\w+)=/u.exec(flag);
    await t.step(`it fails without --allow-${permission}`, async () => {
      const rest = args.filter((arg) => arg !== flag);
      const { code, stderr } = await capture(Deno.execPath(), rest, { ...options, timeout: LIMIT });
      assertEquals(code, 1, stderr);
      assertMatch(stderr, new RegExp(`--allow-${permission}`, "u"));
    });
  }
});
