import { ClosedError, Democracy } from "@polis/democracy";
import { runOnce, schedule } from "@polis/democracy/jobs";
import { options } from "./options.mjs";
import { sendReport } from "./report.mjs";

declare global {
  var democracy: Democracy | undefined;
}

export async function join(): Promise<void> {
  let former: Democracy | undefined;
  while (former !== globalThis.democracy) {
    former = globalThis.democracy; // the member from before an edit, or from another edit during the wait
    await former?.close();
  }
  try {
    const democracy = globalThis.democracy = new Democracy(options());
    await democracy.ready;
    democracy.on("error", fail); // the member has failed for good, and runs no more jobs
    await runOnce(democracy, "migration-1", () => console.log("Migrating"));
    schedule(democracy, "report", "* * * * * *", ({ at, signal }) => sendReport(at, signal));
  } catch (error) {
    if (!(error instanceof ClosedError)) fail(error); // after a throw, Next.js would keep running
    if (process.env.NODE_ENV === "development") return; // an edit has replaced the member
    await globalThis.democracy?.close();
    process.exit(); // a signal came before the migration was done, so answer no request
  }
}

function fail(error: unknown): never {
  console.error(error);
  process.exit(1);
}
