/** Yarn 1 refuses a package whose `engines` exclude the running Node, where npm only warns. */

import { assert, assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { minVersion, satisfies } from "npm:semver@7";
import manifest from "../../../package.json" with { type: "json" };
import { temporaryFolder } from "../../repository_copy.ts";
import { installPackages } from "../../../support/harness/packages.ts";

Deno.test("the newest version of each dependency supports the oldest Node that the package does", async () => {
  using folder = temporaryFolder();
  const direct = Object.entries(manifest.dependencies).map((each) => each.join("@"));
  await installPackages(folder.cwd, direct);
  // The indirect dependencies are linked here too.
  const modules = `${folder.cwd}/node_modules`;
  const names = readdirSync(modules).filter((name) => !name.startsWith("."))
    .flatMap((name) =>
      name.startsWith("@") ? readdirSync(`${modules}/${name}`).map((each) => `${name}/${each}`) : name
    );
  const installed = names.map((name) => JSON.parse(Deno.readTextFileSync(`${modules}/${name}/package.json`)));
  assert(installed.length >= direct.length);
  const oldest = minVersion(manifest.engines.node);
  const tooNew = installed.filter(({ engines }) => !satisfies(oldest, engines?.node ?? "*"));
  assertEquals(tooNew.map(({ name, version, engines }) => `${name}@${version} needs Node ${engines.node}`), []);
});
