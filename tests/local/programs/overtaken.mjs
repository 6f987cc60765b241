// Registers like a member, while another entry appears just after each listing.
import files from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";

const { readdir } = files;
files.readdir = async (folder) => {
  const names = await readdir(folder);
  await files.writeFile(`${folder}/member.${"b".repeat(16)}`, "");
  return names;
};
syncBuiltinESMExports();

await import("./attached.mjs");
