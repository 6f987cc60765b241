/**
 * Checks the package's module resolution with publint and attw.
 *
 * @module
 */

import { capture, show } from "../../tests/support/harness/process.ts";
import type { Tally } from "../tally.ts";
import { INSTALL, NPM } from "./runtimes.ts";

const TOOLS: Readonly<Record<string, { readonly version: string; readonly args: readonly string[] }>> = {
  "publint": { version: "^0.3", args: ["publint", "run", "--strict"] },
  "@arethetypeswrong/cli": { version: "^0.18", args: ["attw", "--quiet", "--"] },
};

/** Runs both tools on a tarball. Skips a tool with a message if it cannot be installed. */
export async function lintPackage(tarball: string): Promise<Tally> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_lint_" });
  let [passed, failed] = [0, 0];
  try {
    for (const [name, { version, args: [program = "", ...args] }] of Object.entries(TOOLS)) {
      const installed = await capture(NPM, [...INSTALL, "--prefix", folder, `${name}@${version}`]);
      if (!installed.ok) {
        console.log(`test:npm: skipped ${name}: npm could not install it: ${installed.stderr.trim()}`);
        continue;
      }
      const ok = await show(`${folder}/node_modules/.bin/${program}${Deno.build.os === "windows" ? ".cmd" : ""}`, [
        ...args,
        tarball,
      ]);
      console.log(`test:npm: ${name}: ${ok ? "clean" : "FAILED"}`);
      if (ok) passed++;
      else failed++;
    }
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
  return { passed, failed };
}
