import process from "node:process";
import driver from "pg"; // imported here, so that the build includes it
import { local, postgres } from "@polis/democracy/witness";

const { DATABASE_URL: url, DEMOCRACY_SECRET: secret, DEMOCRACY_SOURCE: source } = process.env;

// local() elects within one machine or container. Remove this fallback before you deploy to several.
export const options = url
  ? { cluster: "sveltekit", witness: postgres(url, { driver }), secret, source }
  : local("sveltekit");
