// A member of the packed library on Postgres, which logs each firing of a schedule.
import { Democracy } from "@polis/democracy";
import { schedule } from "@polis/democracy/jobs";
import { postgres } from "@polis/democracy/witness";
import { log, settings } from "./log.mjs";

const witness = postgres(settings.url, { directory: settings.directory });
const democracy = new Democracy({ cluster: "test", source: "127.0.0.1:0", witness, ...settings.options });
schedule(democracy, "tick", "* * * * * *", ({ at }) => log("stored", { since: at.getTime() }), { catchUp: "all" });
