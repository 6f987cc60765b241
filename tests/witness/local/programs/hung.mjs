// Registers like a member, on a file system that never answers.
import files from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";

files.statfs = () => new Promise(() => {});
syncBuiltinESMExports();

await import("./attached.mjs");
