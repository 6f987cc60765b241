/** Installs the package with npm, in each way that docs/reference/installing.md gives. */

import config from "../../deno.json" with { type: "json" };
import { commandsLike } from "../../support/harness/doc_pages.ts";
import { freshClone, holdInstalls, install } from "./installs.ts";
import { startNpmRegistry } from "./registry/npm_registry.ts";

Deno.test("the documented installs", async (t) => {
  using clone = await freshClone();
  // The newest npm has the strictest defaults.
  await holdInstalls(t, clone, "latest");
  await t.step("npm installs from a registry", async () => {
    await using registry = startNpmRegistry(
      JSON.parse(await Deno.readTextFile(`${clone.cwd}/npm/package/package.json`)),
      await Deno.readFile(`${clone.cwd}/npm/polis-democracy-${config.version}.tgz`),
    );
    const [command] = await commandsLike(/^npm install @polis\/democracy$/u);
    await install(command!, `@polis:registry=${registry.url}\nnoproxy=127.0.0.1\n`);
  });
});
