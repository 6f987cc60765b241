// A member that spreads 48 shards, and logs each start.
import { log, settings } from "./log.mjs";
import { Democracy } from "./package/mod.js";
import { witnessOptions } from "./witnesses.mjs";

const democracy = new Democracy({ ...await witnessOptions(), ...settings.options });
const names = Array.from({ length: 48 }, (_, index) => `orders-${index}`);
democracy.on("elected", () => log("leads"));
democracy.spread(names, { start: ({ name }) => log("started", { message: name }) }, { gather: settings.gather });
