import { createServer } from "node:http";
import process from "node:process";
import pg from "pg";
import { ClosedError, Democracy } from "@polis/democracy";
import { fence } from "@polis/democracy/fence";
import { runOnce, schedule } from "@polis/democracy/jobs";
import { PROMETHEUS_CONTENT_TYPE, PrometheusText } from "@polis/democracy/metrics";
import { page } from "@polis/democracy/ui";
import { postgres } from "@polis/democracy/witness";

const { DATABASE_URL, DEMOCRACY_SECRET: secret, DEMOCRACY_SOURCE: source, HOST, PORT = 4040 } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on("error", ({ message }) => console.error(message));
pool.on("connect", (client) => client.on("error", () => {})); // a lost connection fails its query, not the process

// 1. The member
const democracy = new Democracy({ cluster: "billing", witness: postgres(DATABASE_URL), secret, source });
democracy.on("error", (error) => {
  console.error(error);
  process.exit(1); // the member has failed for good, and runs no more jobs
});
let isMigrated = false;

// 2. The migration
async function migrate() {
  console.log("Migrating");
  await pool.query("CREATE TABLE IF NOT EXISTS invoices (due timestamptz NOT NULL)");
}

// 3. The scheduled work, with a fenced write
async function writeInvoice(run) {
  const tx = await pool.connect();
  try {
    await tx.query("BEGIN");
    const { progress, save } = await fence(tx, run);
    if (progress !== "done") {
      await tx.query("INSERT INTO invoices VALUES ($1)", [run.at]);
      await save("done");
    }
    run.signal.throwIfAborted(); // after a cancel or the time limit
    await tx.query("COMMIT");
    tx.release();
  } catch (error) {
    tx.release(true); // closes the connection, which rolls back
    throw error;
  }
  console.log(`Wrote the invoice for ${run.at.toISOString()}`);
}

// 4. Readiness, the page and the metrics
const clusterPage = page(democracy);
function showPage(request, response) {
  // The page has no login, so only this machine gets it. Under a name of its own, a website could read it.
  const isLocal = ["127.0.0.1", "::ffff:127.0.0.1", "::1"].includes(request.socket.remoteAddress);
  const hasNoName = /^(localhost|[\d.]+|\[.+\])(:\d+)?$/.test(request.headers.host);
  if (hasNoName && (isLocal || process.env.OPEN_PAGE === "true")) clusterPage(request, response);
  else response.writeHead(403).end("Open this page at localhost, or with OPEN_PAGE=true by IP address.\n");
}
const metrics = new PrometheusText(democracy, { "democracy.cluster": "billing" });
const server = createServer((request, response) => {
  const [path] = request.url.split("?");
  if (path === "/readyz") response.writeHead(isMigrated && democracy.isReady() ? 200 : 503).end();
  else if (path === "/metrics") response.setHeader("content-type", PROMETHEUS_CONTENT_TYPE).end(metrics.render());
  else if (path === "/cluster") showPage(request, response);
  else response.writeHead(404).end();
}).listen(PORT, HOST, () => {
  console.log(`The page is at http://localhost:${PORT}/cluster (in Compose, see "docker compose ps")`);
});

// 5. Shutdown
let stopping;
async function stop() {
  await democracy.close(); // first, because a running job still needs the pool
  server.close();
  await pool.end();
}
for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => stopping ??= stop());

try {
  await democracy.ready;
  await runOnce(democracy, "migration-1", migrate);
  isMigrated = true;
  schedule(democracy, "invoices", "* * * * * *", writeInvoice, { timeLimit: 60_000 }); // every second, for you to watch
} catch (error) {
  if (!(error instanceof ClosedError)) throw error; // a signal during the start is not a failure
}
