// deno-lint-ignore-file no-import-prefix
/** What the page says of a command, and of its job afterwards, is true. */

import pg from "npm:pg@8";
import { assertEquals, assertMatch } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { capture, mustRun } from "../../../support/base/process.ts";
import { schedule } from "../../../src/jobs/mod.ts";
import { page as pageOf } from "../../../src/ui/mod.ts";
import { postgres } from "../../../src/witness/mod.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { runCli } from "../../../support/harness/command.ts";
import { quiet, STEADY } from "../../../support/harness/members.ts";
import { launch, missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { until } from "../../../support/harness/waiting.ts";
import { browserTest, openPage } from "./chromium.ts";
import { FAILED, openStage, RUNNING } from "./stage.ts";

const missing = await missingServer("postgres") ??
  ((await capture("haproxy", ["-v"])).ok ? undefined : "haproxy is not installed; it is in Debian's package haproxy");

/** Starts a proxy that waits only briefly for the commands to the job "slow". */
function startProxy(target) {
  return launch({}, async ({ host, port, folder }) => {
    const server = `  server app 127.0.0.1:${target}`;
    const lines = [
      ...["defaults", "  mode http", "  timeout connect 30s", "  timeout client 60s", "  timeout server 60s"],
      ...["frontend page", `  bind ${host}:${port}`, "  use_backend hasty if { urlp(job) slow }"],
      ...["  default_backend usual", "backend usual", server, "backend hasty", "  timeout server 300ms", server],
    ];
    await Deno.writeTextFile(`${folder}/haproxy.cfg`, `${lines.join("\n")}\n`);
    const command = ["haproxy", "-db", "-d", "-f", `${folder}/haproxy.cfg`];
    return { command, url: `http://${host}:${port}/`, ready: /polling mechanism/u, crash: "SIGKILL" };
  });
}

/** Returns the store, which goes away after each write of the commands while `fault.isOn`, until a read has failed. */
function failingAfterWrite(store, fault) {
  const isCommands = (key) => key.endsWith("-commands");
  let isAway = false;
  const away = () => Promise.reject(new Error("connection reset"));
  return {
    read: (key, ...rest) => isAway && isCommands(key) ? (isAway = false, away()) : store.read(key, ...rest),
    async swap(key, ...rest) {
      const isStored = await store.swap(key, ...rest);
      isAway = fault.isOn && isStored && isCommands(key);
      return isAway ? await away() : isStored;
    },
  };
}

browserTest("receipts are true behind haproxy and on Postgres", async (browser) => {
  await using database = await startPostgres();
  const sql = (text) => mustRun("psql", [database.url, "-c", text]);
  const [source] = await freeAddresses(1);
  const witness = postgres(database.url, { proofs: false, driver: pg });
  await using member = new Democracy({ cluster: "shop", source, witness, logger: quiet, ...STEADY });
  const [runs, end, fault] = [[], Promise.withResolvers(), { isOn: false }];
  for (const name of ["slow", "cut", "long"]) {
    schedule(member, name, "0 3 29 2 *", () => (runs.push(name), name === "long" && end.promise), { poll: 1000 });
  }
  const handlers = {
    "/": pageOf(member, { actions: true }),
    "/cut": pageOf({ cluster: "shop", store: failingAfterWrite(witness, fault) }, { actions: true }),
  };
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    const response = await (handlers[pathname] ?? handlers["/"])(request);
    if (searchParams.get("job") === "slow") await end.promise;
    return response;
  });
  try {
    await using proxy = await startProxy(server.addr.port);
    const { page } = await openPage(browser, proxy.url, { width: 1280 });
    page.on("dialog", (dialog) => dialog.accept());
    const receiptOf = async (name) => {
      await page.getByRole("button", { name }).press("Enter");
      await page.locator(".job [aria-disabled]").waitFor({ state: "detached" });
      return await page.innerText("#jobs-answer");
    };

    assertMatch(await receiptOf("Run now: slow"), /^The command to trigger slow may have been stored.*504/u);
    await until("it runs all the same", () => runs.includes("slow"));

    assertEquals(await receiptOf("Run now: long"), "long is triggered.");
    await until("the first run begins", () => runs.includes("long"));
    assertEquals(await receiptOf("Run now: long"), "long is triggered. It waits until the run in progress has ended.");
    assertEquals(await receiptOf("Run now: long"), "A run of long is already waiting, so no further run is added.");
    end.resolve();
    await page.locator(".job[data-state=ok]", { hasText: "long" }).locator(".strip i").nth(1).waitFor();
    await page.getByRole("button", { name: "Runs of long" }).press("Enter");
    await page.locator(".runs li:visible", { hasText: /succeeded.*triggered \w/u }).nth(1).waitFor();

    await page.goto(`${proxy.url}cut`);
    fault.isOn = true;
    assertMatch(await receiptOf("Run now: cut"), /may have been stored, but its store fails: connection reset/u);
    await until("it runs all the same", () => runs.includes("cut"));
    assertEquals(runs, ["slow", "long", "long", "cut"]);
  } finally {
    end.resolve();
    for (const context of browser.contexts()) await context.close();
    for (const handler of Object.values(handlers)) handler.close();
    await server.shutdown();
  }

  await member.close();
  const pauseAs = (url) => runCli(["jobs", "pause", "cut", "--cluster", "shop"], { DEMOCRACY_WITNESS: url });
  await sql("CREATE ROLE reader LOGIN IN ROLE pg_read_all_data");
  assertMatch((await pauseAs(database.url.replace(/\/\/[^@]*@/u, "//reader@"))).stderr, /Cannot pause .*may not use/u);
  await sql(`CREATE FUNCTION cut() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN PERFORM pg_terminate_backend(pg_backend_pid()); RETURN NEW; END';
    CREATE TRIGGER cut AFTER UPDATE ON _democracy.democracy_witness FOR EACH ROW EXECUTE FUNCTION cut()`);
  const { code, stderr } = await pauseAs(database.url);
  assertMatch(stderr, /The command to pause the job "cut" may have been stored/u);
  assertEquals(code, 69);
}, missing);

browserTest("the top line and the log are true after a cancel, a crash and an old firing's retry", async (browser) => {
  await using stage = await openStage(browser, ["a"]);
  const { page } = stage;
  const topLine = (text) => stage.shows(page.getByRole("heading", { name: text, exact: true }));
  const at = RUNNING.last.at;
  stage.set("a", { ...RUNNING, plan: { pattern: "*/20 * * * * *", timezone: "UTC", since: at } });
  await topLine("1 job is hung");
  stage.agrees = true;
  await stage.button("Cancel run: a").click();
  await stage.shows(page.getByText("a is told to stop its run."));
  const last = { ...FAILED.last, duration: Date.now() - at, isCancelled: true };
  const cancelled = { givenUp: [[at, 1, at, 0, 1]] };
  stage.set("a", { ...cancelled, last, plan: { pattern: "*/20 * * * * *", timezone: "UTC", since: at } });
  await stage.shows(page.locator(".job[data-state=cancelled]"));
  await topLine("All jobs are well");
  stage.set("a", { ...cancelled, last: { ...RUNNING.last, at: at + 1, startedAt: at + 1 } });
  await stage.shows(page.locator(".job[data-state=running]"));
  await topLine("All jobs are well");

  stage.set("a", {
    last: { ...last, outcome: "succeeded", attempt: 2, isCancelled: undefined },
    givenUp: [[at + 1, 1, at]],
    failures: 1,
  });
  await topLine("1 job is failing");
  assertEquals(await page.innerText(".job-error"), "The latest firing has failed");

  const lostAt = at + 45_000;
  stage.set("a", { last: { ...RUNNING.last, outcome: "lost" }, failures: 1, lostAt });
  const line = page.locator("#log li", { hasText: "lost a run" });
  await stage.shows(line);
  assertMatch(await line.locator("time").innerText(), new RegExp(`${new Date(lostAt).toJSON().slice(16, 19)}$`, "u"));
});
