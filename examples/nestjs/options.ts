import { local, postgres } from "@polis/democracy/witness";

const { DATABASE_URL: url, DEMOCRACY_SECRET: secret, DEMOCRACY_SOURCE: source } = process.env;

// local() elects within one machine or container. Remove this fallback before you deploy to several.
export const options = url ? { cluster: "nestjs", witness: postgres(url), secret, source } : local("nestjs");
