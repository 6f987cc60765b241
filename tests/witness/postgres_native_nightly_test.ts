/** The packed package in Node, beside the real `pg-native`, which this test compiles. */

import { existsSync } from "node:fs";
import { capture, mustRun } from "../../support/base/process.ts";
import { currentNpm } from "../../scripts/build_npm.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { installWith } from "../../support/harness/packages.ts";
import { startPostgres } from "../../support/harness/servers.ts";
import { serverTest } from "./support.ts";

/** The folder in which Node is installed. With its headers, node-gyp downloads nothing. */
const NODE_DIR = (await capture("node", ["-p", "path.resolve(process.execPath, '../..')"])).stdout.trim();

async function missingTool(): Promise<string | undefined> {
  for (const program of ["g++", "make", "python3"]) {
    if (!(await capture(program, ["--version"])).ok) return `${program} is not installed`;
  }
  const includes = (await capture("pg_config", ["--includedir"])).stdout.trim();
  if (!existsSync(`${includes}/libpq-fe.h`)) return "libpq's headers are missing; they are in Debian's libpq-dev";
  return existsSync(`${NODE_DIR}/include/node/node.h`) ? undefined : "this Node came without its headers";
}

await serverTest(["postgres"], "beside pg.native, the witness needs the URL, and fence works", async () => {
  using folder = temporaryFolder();
  const { cwd } = folder;
  await installWith(cwd, await currentNpm(), ["pg", "pg-native", "node-gyp"]);
  await mustRun("node", [`${cwd}/node_modules/node-gyp/bin/node-gyp.js`, "rebuild"], {
    cwd: await Deno.realPath(`${cwd}/node_modules/libpq`),
    env: { npm_config_nodedir: NODE_DIR },
  });
  await Deno.copyFile(new URL("./native_service.mjs", import.meta.url), `${cwd}/service.mjs`);
  await using server = await startPostgres();
  await mustRun("node", ["service.mjs", server.url], { cwd, timeout: 120_000 });
}, await missingTool());
