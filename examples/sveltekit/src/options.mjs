import process from "node:process";
import driver from "pg"; // imported here, so that the build includes it
import { local, postgres } from "@polis/democracy/witness";

// A function, because the build loads this module without the variables.
export function options() {
  const { DATABASE_URL: url, DEMOCRACY_SECRET: secret, DEMOCRACY_SOURCE: source, ONE_MACHINE } = process.env;
  if (!url && ONE_MACHINE !== "true") {
    throw new Error("DATABASE_URL is not set. To elect within one machine or container, set ONE_MACHINE=true");
  }
  return url ? { cluster: "sveltekit", witness: postgres(url, { driver }), secret, source } : local("sveltekit");
}
