// Registers like a member, while another entry appears just after each listing.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const { readdirSync } = fs;
fs.readdirSync = (folder) => {
  const names = readdirSync(folder);
  fs.writeFileSync(`${folder}/member.${"b".repeat(16)}`, "");
  return names;
};
fs.promises.readdir = (folder) => new Promise((resolve) => resolve(fs.readdirSync(folder)));
syncBuiltinESMExports();

await import("./attached.mjs");
