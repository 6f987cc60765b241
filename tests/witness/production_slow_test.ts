/** Runs `examples/postgres`, the service of docs/start/production.md, against a real Postgres. */

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { once } from "node:events";
import { get } from "node:http";
import { currentNpm } from "../../scripts/build_npm.ts";
import { INSTALL, NPM } from "../../support/base/runtimes.ts";
import { mustRun } from "../../support/base/process.ts";
import { freePort, startPostgres } from "../../support/harness/servers.ts";
import { until } from "../../support/harness/waiting.ts";
import { copyExample, readExample } from "../examples.ts";
import { FRAGILE_NODE } from "../package/recipes/failure.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { administer, openClient } from "./postgres_clients.ts";
import { eventually, serverTest } from "./support.ts";
import { Child } from "../../support/harness/child.ts";

/** How long a step may take on a busy machine, in ms. */
const LIMIT = 60_000;

/** One process of the service. */
class Replica extends Child {
  readonly #port: number;

  constructor(cwd: string, url: string, port: number, variables: Record<string, string>) {
    super([...FRAGILE_NODE, "billing.mjs"], {
      cwd,
      env: {
        HOME: cwd,
        DEMOCRACY_SOURCE: "127.0.0.1:0",
        DATABASE_URL: url,
        DEMOCRACY_SECRET: "a secret of enough bytes",
        HOST: "127.0.0.1",
        PORT: String(port),
        ...variables,
      },
    });
    this.#port = port;
  }

  get output(): string {
    return this.stdout + this.stderr;
  }

  /** The due times of the invoices that it has written. */
  get invoices(): string[] {
    return this.output.match(/(?<=^Wrote the invoice for ).*/gmu) ?? [];
  }

  /** Waits until the path answers with that status, and returns the body. */
  answers(path: string, status: number): Promise<string> {
    return eventually(async () => {
      const response = await fetch(`http://127.0.0.1:${this.#port}${path}`);
      const body = await response.text();
      assertEquals(response.status, status, `${path}, after: ${this.output}`);
      return body;
    });
  }

  /** Returns the status that a client gets. Another address of the loopback range stands in for another machine. */
  async statusFor(path: string, localAddress: string, host = "localhost"): Promise<number> {
    const call = get({ host: "127.0.0.1", port: this.#port, path, localAddress, headers: { host }, agent: false });
    const [response] = await once(call, "response");
    return response.resume().statusCode;
  }

  /** Sends SIGTERM, after which the process must exit by itself and without an error. */
  async stop(): Promise<void> {
    this.signal("SIGTERM");
    await until("the replica exits", () => this.isOver, LIMIT);
    assertEquals((await this.over).code, 0, this.output);
    assert(!this.output.includes("ClosedError"), this.output);
  }
}

await serverTest(["postgres"], "docs/start/production.md: the service migrates, hands over and fences", async () => {
  using folder = temporaryFolder();
  const { cwd } = folder;
  copyExample("postgres", cwd);
  await mustRun(NPM, [...INSTALL, await currentNpm()], { cwd });
  await using server = await startPostgres({ settings: { fsync: "off" } });
  const start = async (variables = {}): Promise<Replica> => new Replica(cwd, server.url, await freePort(), variables);

  // An open transaction that creates the same table holds the migration up.
  await using blocker = await openClient(server.url);
  await blocker.query("BEGIN; CREATE TABLE invoices ()");
  await using stack = new AsyncDisposableStack();
  const replicas = [stack.use(await start()), stack.use(await start()), stack.use(await start())];
  const migrates = ({ output }: Replica): boolean => output.includes("Migrating");
  await until("the migration begins", () => replicas.some(migrates), LIMIT);
  for (const replica of replicas) await replica.answers("/readyz", 503);
  const first = replicas.find(migrates)!;
  const [waiting, second] = replicas.filter((replica) => replica !== first) as [Replica, Replica];
  await waiting.stop();
  await blocker.query("ROLLBACK");

  for (const replica of [first, second]) await replica.answers("/readyz", 200);
  assertEquals(replicas.filter(migrates).length, 1, "one replica should migrate");
  assertStringIncludes(await second.answers("/cluster", 200), "<html");
  const [page] = second.output.match(/(?<=The page is at )\S+/u)!;
  assertStringIncludes(await (await fetch(page)).text(), "<html");
  await second.answers("/cluster?part=jobs", 200);
  const paths = ["/cluster", "/cluster?part=jobs", "/readyz", "/metrics"];
  assertEquals(await Promise.all(paths.map((path) => second.statusFor(path, "127.0.0.9"))), [403, 403, 200, 200]);
  assertEquals(await second.statusFor("/cluster", "127.0.0.1", "localhost.example"), 403);

  await until("an invoice is written", () => first.invoices.length + second.invoices.length > 0, LIMIT);
  const [runner, successor] = first.invoices.length > 0 ? [first, second] : [second, first];
  await runner.stop();
  const before = successor.invoices.length;
  await until("the other replica goes on", () => successor.invoices.length > before, LIMIT);
  assertMatch(
    await successor.answers("/metrics", 200),
    /^democracy_job_overdue_seconds\{democracy_cluster="billing",democracy_job="invoices"\} /mu,
  );

  // Postgres restarts while the replica is in its transaction.
  await blocker.query("BEGIN; LOCK invoices");
  const waiters = "SELECT pid FROM pg_locks WHERE NOT granted AND relation = 'invoices'::regclass";
  await eventually(async () => assertEquals((await blocker.query(waiters)).rowCount, 1));
  await server.stop();
  const beforeRestart = successor.invoices.length;
  await server.start();
  await until("the replica outlives the restart", () => successor.invoices.length > beforeRestart, LIMIT);

  // This is what a newer run leaves behind, so the replica's token is now stale.
  await administer(server.url, `UPDATE _democracy.democracy_fence SET token = ${Number.MAX_SAFE_INTEGER}`);
  await until("the write is refused", () => successor.output.includes("The fence refuses"), LIMIT);
  await successor.stop();

  const dues = await administer(server.url, "SELECT due FROM invoices ORDER BY due") as Date[];
  const stored = dues.map((due) => due.toISOString());
  const written = [...new Set([...first.invoices, ...second.invoices])].sort();
  assertEquals(stored, written, "each write that passed, and no refused one");

  const failing = stack.use(await start({ OPEN_PAGE: "true" }));
  await failing.answers("/readyz", 200);
  assertStringIncludes(readExample("postgres/compose.yaml"), "- OPEN_PAGE=true ");
  assertEquals(await failing.statusFor("/cluster", "127.0.0.9", "10.0.0.7:4040"), 200);
  assertEquals(await failing.statusFor("/cluster", "127.0.0.9", "other.example"), 403);
  failing.signal("SIGUSR2");
  await until("the replica exits after its member has failed", () => failing.isOver, LIMIT);
  assertEquals((await failing.over).code, 1, failing.output);
  assertStringIncludes(failing.stderr, "WorkerError");
});
