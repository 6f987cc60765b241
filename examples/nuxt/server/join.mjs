import process from "node:process";
import { Democracy } from "@polis/democracy";
import { runOnce, schedule } from "@polis/democracy/jobs";
import { options } from "./options.mjs";
import { sendReport } from "./report.mjs";

export async function join() {
  let former;
  while (former !== globalThis.democracy) {
    former = globalThis.democracy; // the member from before an edit, or from another edit during the wait
    await former?.close();
  }
  const democracy = globalThis.democracy = new Democracy(options());
  await democracy.ready;
  democracy.on("error", (error) => {
    console.error(error);
    process.exit(1); // the member has failed for good, and runs no more jobs
  });
  await runOnce(democracy, "migration-1", () => console.log("Migrating"));
  schedule(democracy, "report", "* * * * * *", ({ at, signal }) => sendReport(at, signal));
}
