import process from "node:process";
import { Democracy } from "@polis/democracy";
import { runOnce, schedule } from "@polis/democracy/jobs";
import { options } from "./options.mjs";
import { sendReport } from "./report.mjs";

export async function join() {
  await globalThis.democracy?.close(); // the member from before an edit
  const democracy = globalThis.democracy = new Democracy(options);
  await democracy.ready;
  democracy.on("error", (error) => {
    console.error(error);
    process.exit(1); // the member has failed for good, and runs no more jobs
  });
  await runOnce(democracy, "migration-1", () => console.log("Migrating"));
  schedule(democracy, "report", "* * * * * *", ({ at, signal }) => sendReport(at, signal));
}
