import { assertEquals } from "@std/assert";
import { readConfig } from "../../support/base/config.ts";
import { capture } from "../../support/base/process.ts";
import { NPM } from "../../support/base/runtimes.ts";
import { VERSIONS } from "../../support/base/versions.ts";

/** The package that stands for each scope. */
const OF_SCOPE = {
  "@mikro-orm/*": "@mikro-orm/core",
  "@nestjs/*": "@nestjs/core",
  "@prisma/*": "@prisma/client",
};

Deno.test("the table has the latest release of each library, as of the date that pins the packages", async () => {
  const { minimumDependencyAge = new Date().toISOString() } = await readConfig();
  const outdated = [];
  for (const [key, [range]] of Object.entries(VERSIONS)) {
    const name = OF_SCOPE[key] ?? key;
    const { stdout } = await capture(NPM, ["view", name, "dist-tags.latest", "time", "--json"]);
    const { "dist-tags.latest": version, time } = [JSON.parse(stdout)].flat()[0];
    const isKnown = `${version}.`.startsWith(`${range}.`) ||
      time[version] > minimumDependencyAge;
    if (!isKnown) outdated.push(`${name} is at ${version}`);
  }
  assertEquals(outdated, []);
});
