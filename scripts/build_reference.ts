/**
 * `deno task docs`: builds the API reference of every entry point into `./reference`.
 *
 * @module
 */

import { cpSync } from "node:fs";
import config from "../deno.json" with { type: "json" };
import { ROOT, show } from "../support/base/process.ts";
import { modulesIn } from "./test/groups.ts";

/** A method's last overload with its docstring, if the implementation follows. */
const LAST_OVERLOAD = /^( {2}\/\*\*\n(?: {3}\*.*\n)+) {2}(\w+)[(<].*;\n(?= {2}\2[(<])/gmu;

/** `deno doc` leaves `@default` out, and takes the page of an overloaded method from its implementation. */
function forDenoDoc(source: string): string {
  return source.replaceAll("* @default ", "* **Default:** ").replaceAll(LAST_OVERLOAD, "$&$1");
}

const cwd = await Deno.makeTempDir({ prefix: "reference-" });
try {
  for (const path of ["deno.json", "mod.ts", "src"]) cpSync(`${ROOT}/${path}`, `${cwd}/${path}`, { recursive: true });
  for (const path of modulesIn("src")) {
    await Deno.writeTextFile(`${cwd}/${path}`, forDenoDoc(await Deno.readTextFile(`${ROOT}/${path}`)));
  }
  const args = ["doc", "--html", `--name=${config.name}`, `--output=${ROOT}/reference`];
  Deno.exitCode = await show(Deno.execPath(), [...args, ...Object.values(config.exports)], { cwd }) ? 0 : 1;
} finally {
  await Deno.remove(cwd, { recursive: true });
}
