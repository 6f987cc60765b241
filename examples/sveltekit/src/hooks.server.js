import process from "node:process";
import { building, dev } from "$app/env";
import { ClosedError, Democracy } from "@polis/democracy";
import { runOnce, schedule } from "@polis/democracy/jobs";
import { options } from "./options.mjs";
import { sendReport } from "./report.mjs";

export async function init() {
  if (building) return; // the build must run no job
  let former;
  while (former !== globalThis.democracy) {
    former = globalThis.democracy; // the member from before an edit, or from another edit during the wait
    await former?.close();
  }
  const democracy = globalThis.democracy = new Democracy(options());
  try {
    await democracy.ready;
    democracy.on("error", (error) => {
      console.error(error);
      process.exit(1); // the member has failed for good, and runs no more jobs
    });
    await runOnce(democracy, "migration-1", () => console.log("Migrating"));
    schedule(democracy, "report", "* * * * * *", ({ at, signal }) => sendReport(at, signal));
  } catch (error) {
    if (!(error instanceof ClosedError)) throw error;
    if (dev) return; // an edit has replaced the member
    await democracy.close();
    process.exit(); // a signal came before the migration was done, so answer no request
  }
}
