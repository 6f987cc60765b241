import process from "node:process";
import { local, postgres } from "@polis/democracy/witness";

const { DATABASE_URL: url, DEMOCRACY_SECRET: secret, DEMOCRACY_SOURCE: source, ONE_MACHINE } = process.env;
if (!url && ONE_MACHINE !== "true") {
  throw new Error("DATABASE_URL is not set. To elect within one machine or container, set ONE_MACHINE=true");
}

export const options = url ? { cluster: "deno", witness: postgres(url), secret, source } : local("deno");
