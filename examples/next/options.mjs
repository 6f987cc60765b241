import process from "node:process";
import "pg"; // for the standalone build; with the option `driver`, a deploy would count as a crash
import { local, postgres } from "@polis/democracy/witness";

const { DATABASE_URL: url, DEMOCRACY_SECRET: secret, DEMOCRACY_SOURCE: source } = process.env;

// local() elects within one machine or container. Remove this fallback before you deploy to several.
export const options = url ? { cluster: "next", witness: postgres(url), secret, source } : local("next");
