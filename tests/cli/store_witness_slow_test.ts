/** The commands and their clients against real servers that ask for a password. */

import { assert, assertEquals, assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { existsSync } from "node:fs";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { mustRun } from "../../support/base/process.ts";
import { DURABLE_REDIS, missingServer, type Server, startPostgres, startRedis } from "../../support/harness/servers.ts";
import { parseWitness } from "../../src/cli/settings/witness_choice.ts";
import { commandDriver } from "../../src/cli/witness/drivers.ts";
import { StoreConnection } from "../../src/witness/connection/store_connection.ts";
import { kindOf } from "../../src/contracts/failure_kind.ts";
import { listEntries } from "../../src/witness/proofs/entries.ts";
import { Folder } from "../../src/witness/proofs/folder.ts";
import { STORES_SECTION } from "../../src/witness/proofs/store_attach.ts";
import { latest, tested } from "../../support/base/versions.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { Commands, eventOf, pageOf } from "./commands.ts";

const PASSWORD = "hun@ter2/#?&%41+";
const NEVER = new AbortController().signal;
const DRIVERS = {
  postgres: tested("pg", "postgres"),
  redis: tested("ioredis", "redis"),
};

async function startGuarded(kind: string): Promise<Server> {
  if (kind === "redis") return await startRedis({ settings: { ...DURABLE_REDIS, requirepass: PASSWORD } });
  const server = await startPostgres();
  await mustRun("psql", [server.url, "--quiet", "-c", `ALTER ROLE postgres PASSWORD '${PASSWORD}'`]);
  await server.stop();
  await Deno.writeTextFile(`${server.folder}/pg_hba.conf`, "host all all samenet scram-sha-256\n");
  await server.start();
  return server;
}

function urlOf({ url }: Server, password = PASSWORD): string {
  return url.replace(/\/\/(?:(\w+)@)?/u, (_, user = "") => `//${user}:${encodeURIComponent(password)}@`);
}

/** Opens a connection as if only this driver were installed. */
async function open(driver: string, text: string): Promise<StoreConnection & AsyncDisposable> {
  const url = parseWitness(text, "--witness");
  const load = (name) =>
    driver.startsWith(`${name}@`)
      ? import(`npm:${driver}`)
      : Promise.reject(Object.assign(new Error(`No "${name}"`), { code: "ERR_MODULE_NOT_FOUND" }));
  const connect = await commandDriver(url.kind, load);
  const connection = new StoreConnection(url, () => connect(url, {}));
  return Object.assign(connection, { [Symbol.asyncDispose]: () => connection.close() });
}

async function throughRestarts(server: Server, drivers: readonly string[]): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const witnesses = await Promise.all(drivers.map(async (driver) => stack.use(await open(driver, urlOf(server)))));
  const each = (act) => Promise.all(witnesses.map((witness, index) => act(witness, drivers[index])));
  const fails = (witness, driver) =>
    assertRejects(() => witness.read(driver, NEVER), Error, `:${server.port}: `, driver);
  await server.stop();
  await each(fails);
  await server.start();
  await each(async (witness, driver) => assert(await witness.swap(driver, undefined, "text", NEVER), driver));
  await server.stop();
  await each(fails);
  await server.start();
  await each(async (witness, driver) => assertEquals(await witness.read(driver, NEVER), "text", driver));
  for (const driver of drivers) {
    await using wrong = await open(driver, urlOf(server, "wrong"));
    assertMatch(
      (await assertRejects(() => wrong.read(driver, NEVER))).message,
      /authentication failed|WRONGPASS/u,
      driver,
    );
  }
}

async function inOneDatabase(server: Server): Promise<void> {
  await mustRun("psql", [urlOf(server), "--quiet", "-c", 'CREATE DATABASE "my shop"']);
  const base = urlOf(server).replace(/\/postgres$/u, "");
  await using writer = await open(latest("pg"), `${base}/my%20shop`);
  assert(await writer.swap("k", undefined, "text", NEVER));
  for (const rest of ["?dbname=my shop", "/postgres?database=my%20shop", "/my%20shop?schema=public&pgbouncer=true"]) {
    for (const driver of DRIVERS.postgres) {
      await using reader = await open(driver, base + rest);
      assertEquals(await reader.read("k", NEVER), "text", `${driver} ${rest}`);
    }
  }
}

async function withCommands(server: Server): Promise<void> {
  using folder = temporaryFolder();
  const url = urlOf(server);
  const [source] = await freeAddresses(1);
  const variables = { DEMOCRACY_WITNESS: url, DEMOCRACY_CLUSTER: "billing", DEMOCRACY_PATIENT: "false" };
  const own = {
    ...variables,
    DEMOCRACY_SOURCE: "127.0.0.1:0",
    DEMOCRACY_TIMEOUT: "4s",
    OWN_VARIABLE: "kept",
    DEMOCRACY_WITNESS_PROOFS: "false",
    DEMOCRACY_WITNESS_DIRECTORY: `${folder.cwd}/state`,
  };
  await using commands = new Commands(own);
  await server.stop();
  const sidecar = commands.start("sidecar", "--http", "127.0.0.1:0", "--ui", "--source", source);
  assertEquals((await commands.run("status", "--witness")).code, 69);
  await commands.until("the failure is told", () => sidecar.stderr.includes("ECONNREFUSED"));
  const state = await pageOf(sidecar, "/state");
  assertStringIncludes(state, "ECONNREFUSED");
  await server.start();
  await commands.until("it leads", () => eventOf(sidecar, "elected"));

  // The last write needs a new connection.
  await server.stop();
  await server.start();
  sidecar.signal("SIGTERM");
  assertEquals((await sidecar.ended).code, 0, sidecar.stderr);
  const { voters } = JSON.parse((await commands.run("status", "--witness", "--json")).stdout);
  assertEquals(voters.map((voter) => [voter.source, voter.ended]), [[source, true]]);

  const checked = `${folder.cwd}/checked`;
  const flags = ["--witness", url, "--check", `env > ${checked}.new && mv ${checked}.new ${checked}`];
  // The command's parent is the guard.
  const script = `env; cat ${checked} /proc/$PPID/environ; exit 7`;
  await using npm = new Commands({ ...own, npm_lifecycle_script: `democracy exec --witness '${url}'` });
  const ran = await npm.run("exec", ...flags, "--", "sh", "-c", script, url);
  assertMatch(ran.stderr, /running sh .*:\*\*\*@/u);
  assertEquals(ran.code, 7, ran.stderr);
  assertMatch(ran.stdout, /OWN_VARIABLE=kept.*OWN_VARIABLE=kept/su);
  assert(!/ter2/u.test(commands.output + npm.output + state), "the password should show nowhere");
  assert(!existsSync(own.DEMOCRACY_WITNESS_DIRECTORY), "there should be no proofs");
}

async function afterKill(server: Server): Promise<void> {
  using folder = temporaryFolder();
  await using commands = new Commands({
    DEMOCRACY_WITNESS: urlOf(server),
    DEMOCRACY_WITNESS_DIRECTORY: folder.cwd,
    DEMOCRACY_CLUSTER: "killed",
    DEMOCRACY_SOURCE: "127.0.0.1:0",
    DEMOCRACY_PATIENT: "false",
    DEMOCRACY_OUTAGE: "10m",
  });
  for (const _ of [1, 2]) {
    const member = commands.start("join");
    await commands.until("it leads", () => eventOf(member, "elected"));
    await member.kill();
  }
  const entries = await listEntries(new Folder(folder.cwd, "killed", STORES_SECTION).path);
  assertEquals(entries.map(({ isOutlived }) => isOutlived), [true, true]);
}

async function inChosenTable(server: Server): Promise<void> {
  const psql = (url: string, text: string) => mustRun("psql", [url, "--quiet", "-c", text]);
  await psql(urlOf(server), "CREATE DATABASE chosen");
  const url = new URL("chosen", urlOf(server)).href;
  await using commands = new Commands({ DEMOCRACY_CLUSTER: "billing" });
  const flags = ["--witness", url, "--witness-schema", "shop", "--witness-table", "leaders"];
  const member = commands.start("join", ...flags, "--source", "127.0.0.1:0", "--witness-proofs", "false");
  await commands.until("it leads", () => eventOf(member, "elected"));
  assertEquals((await commands.run("status", ...flags)).code, 0, commands.output);
  assertEquals((await commands.run("status", "--witness", url)).code, 3, commands.output);
  await psql(url, "CREATE ROLE reader LOGIN PASSWORD 'reads' IN ROLE pg_read_all_data");
  await psql(url, "ALTER ROLE reader SET default_transaction_read_only = on");
  const reader = url.replace(/\/\/.*@/u, "//reader:reads@");
  assertEquals((await commands.run("members", ...flags.with(1, reader), "--wait", "30s")).code, 0, commands.output);
  await member.kill();
  await psql(url, "TABLE shop.leaders");
  await using witness = await open(latest("pg"), url);
  await witness.read("billing", NEVER);
  await psql(url, "CREATE TABLE public.democracy_witness ()");
  assertEquals(kindOf(await assertRejects(() => witness.peek("billing", NEVER), Error, "both")), "split");
}

for (const [kind, drivers] of Object.entries(DRIVERS)) {
  const why = await missingServer(kind);
  const name = `--witness ${kind}://${why === undefined ? "" : ` (skipped: ${why})`}`;
  // The drivers close their sockets and timers some time after they say so.
  Deno.test({ name, ignore: why !== undefined, sanitizeOps: false, sanitizeResources: false }, async ({ step }) => {
    await using server = await startGuarded(kind);
    await step("status finds no record, and creates nothing", async () => {
      await using commands = new Commands({ DEMOCRACY_ELECTION: "billing" });
      assertEquals((await commands.run("status", "--witness", urlOf(server))).code, 3, commands.output);
      assertStringIncludes(commands.output, 'no record for the cluster "billing"');
      if (kind !== "postgres") return;
      // This fails if a member has created its schema.
      await mustRun("psql", [
        urlOf(server),
        "--quiet",
        "-c",
        "CREATE SCHEMA _democracy; DROP SCHEMA _democracy",
      ]);
    });
    if (kind === "postgres") await step("all drivers use the database that a URL names", () => inOneDatabase(server));
    if (kind === "postgres") {
      await step("flags choose the table, and a split keeps its mark", () => inChosenTable(server));
    }
    await step("each driver logs in, reports a failure and connects again", () => throughRestarts(server, drivers));
    await step(
      "a member outlasts the store's absence, records its end and shows no password",
      () => withCommands(server),
    );
    if (Deno.build.os === "linux") await step("a killed member's successor waits no outage", () => afterKill(server));
  });
}

Deno.test("a server that accepts and never answers holds up neither a call nor the close", {
  sanitizeOps: false,
  sanitizeResources: false,
}, async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  for (const [kind, drivers] of Object.entries(DRIVERS)) {
    for (const driver of drivers) {
      await using witness = await open(driver, `${kind}://app@127.0.0.1:${listener.addr.port}`);
      const stop = new AbortController();
      const failure = assertRejects(() => witness.read("billing", stop.signal), Error, "given up");
      using _silent = await listener.accept();
      stop.abort(new Error("given up"));
      await failure;
    }
  }
});
