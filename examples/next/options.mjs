import process from "node:process";
import "pg"; // for the standalone build; with the option `driver`, a deploy would count as a crash
import { local, postgres } from "@polis/democracy/witness";

// A function, so that the start-up hook can catch its error.
export function options() {
  const { DATABASE_URL: url, DEMOCRACY_SECRET: secret, DEMOCRACY_SOURCE: source, ONE_MACHINE } = process.env;
  if (!url && ONE_MACHINE !== "true") {
    throw new Error("DATABASE_URL is not set. To elect within one machine or container, set ONE_MACHINE=true");
  }
  return url ? { cluster: "next", witness: postgres(url), secret, source } : local("next");
}
