// The package with Rollup, Vite, Bun and webpack's ES modules.
import assert from "node:assert/strict";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, it } from "node:test";
import {
  assertLeads,
  assertLeadsBlocked,
  here,
  output,
  require,
  run,
  source,
  testWebpack,
  TIMEOUT,
} from "./bundling.mjs";

describe("further bundlers", () => {
  for (const [format, extension] of [["es", "mjs"], ["cjs", "cjs"]]) {
    it(`Rollup, ${format}`, TIMEOUT, async () => {
      const { rollup } = require("rollup");
      const { nodeResolve } = require("@rollup/plugin-node-resolve");
      const folder = await output();
      const warnings = [];
      const bundle = await rollup({
        input: await source("rollup.mjs"),
        plugins: [nodeResolve()],
        external: /^node:/,
        onwarn: ({ message }) => warnings.push(message),
      });
      await bundle.write({ file: join(folder, `app.${extension}`), format, inlineDynamicImports: true });
      assert.deepEqual(warnings, []);
      await assertLeads(folder, `app.${extension}`);
      await assertLeadsBlocked(folder, `app.${extension}`);
    });
  }

  testWebpack({ module: true });

  for (const noExternal of [true, undefined]) {
    it(`Vite (SSR), ${noExternal ? "with packages bundled" : "with external packages"}`, TIMEOUT, async () => {
      const { build } = await import(join(here, "node_modules/vite/dist/node/index.js"));
      const folder = noExternal ? await output() : join(here, "dist_vite");
      await build({
        root: here,
        configFile: false,
        logLevel: "error",
        ssr: { noExternal },
        build: { ssr: await source("vite.mjs"), outDir: folder, emptyOutDir: true },
      });
      const [file = ""] = (await readdir(folder)).filter((name) => /\.m?js$/.test(name));
      await writeFile(join(folder, "package.json"), '{"type":"module"}');
      await assertLeads(folder, file);
      await assertLeadsBlocked(folder, file);
    });
  }

  const bun = join(here, "node_modules/bun/bin/bun.exe");
  it("bun build, for Bun and for Node, and as an executable", TIMEOUT, async (test) => {
    const there = await run(bun, ["--version"], here).catch((error) => error);
    if (there instanceof Error) return test.skip(`there is no Bun: ${there.message}`);
    const entry = await source("bun.mjs");
    const folder = await output();
    for (const [target, program] of [["bun", [bun, "run"]], ["node", [process.execPath]]]) {
      await run(bun, ["build", entry, `--target=${target}`, "--outfile", join(folder, `${target}.mjs`)], here);
      await assertLeads(folder, `${target}.mjs`, program);
      await assertLeadsBlocked(folder, `${target}.mjs`, program);
    }
    await run(bun, ["build", entry, "--compile", "--outfile", join(folder, "app")], here);
    assert.deepEqual(await run(join(folder, "app"), [], folder), { stdout: "led\n", stderr: "" });
  });
});
