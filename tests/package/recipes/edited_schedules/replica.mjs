// A replica that runs the recipe. A row's id says what its run does.
import { existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { Democracy } from "@polis/democracy";
import { postgres } from "@polis/democracy/witness";
import { logStep } from "./report.mjs";
import { startSchedules } from "./user_schedules.mjs";

const { DATABASE_URL, OPTIONS } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
const democracy = new Democracy({ cluster: "edited", witness: postgres(DATABASE_URL), ...JSON.parse(OPTIONS) });

/** Whether the test has written a file of that name. */
globalThis.isSet = (name) => existsSync(`flags/${name}`);

startSchedules(democracy, pool, async ({ id, due_at }, signal) => {
  const facts = { id, at: due_at.getTime() };
  logStep("began", facts);
  signal.addEventListener("abort", () => logStep("aborted", facts));
  if (id.endsWith("fails")) throw new Error("bad report");
  if (id.endsWith("hangs")) await new Promise(() => {});
  while (isSet(id) && !signal.aborted) await sleep(10);
  if (signal.aborted) await sleep(500); // the clean-up
  logStep("ended", facts);
});

process.on("SIGTERM", async () => {
  const closed = democracy.close();
  logStep("closing");
  await closed;
  await pool.end();
});

while (!democracy.isReady() || democracy.quorum().reachable < 2) await sleep(20);
logStep("joined");
