// The package with esbuild, webpack and Deno's own tools.
import assert from "node:assert/strict";
import { access, mkdir, readdir, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import {
  assertLeads,
  assertLeadsBlocked,
  here,
  output,
  PROGRAM,
  require,
  run,
  source,
  testWebpack,
  TIMEOUT,
  WITH_WITNESS,
} from "./bundling.mjs";

const DENO = process.env.POLIS_DENO;

/** The same program with an explicit `workerUrl`. */
const TOLD = PROGRAM.replace("peers: [],", 'peers: [], workerUrl: new URL("./worker.js", import.meta.url),');

/** Returns the command for a Node whose permission model hides every other file. */
function nodeThatReadsOnly(file) {
  return [
    process.execPath,
    "--no-warnings",
    "--permission",
    "--allow-worker",
    "--allow-net",
    `--allow-fs-read=${file}`,
  ];
}

async function has(path) {
  return await access(path).then(() => true, () => false);
}

describe("bundlers", () => {
  for (const [format, extension] of [["esm", "mjs"], ["cjs", "cjs"]]) {
    it(`esbuild, ${format}: one file with the worker embedded`, TIMEOUT, async () => {
      const { build } = require("esbuild");
      const folder = await output();
      const outfile = join(folder, `app.${extension}`);
      const entryPoints = [await source("esbuild.mjs")];
      const { warnings } = await build({
        entryPoints,
        outfile,
        bundle: true,
        platform: "node",
        format,
        logLevel: "silent",
      });
      assert.deepEqual(warnings, []);
      assert.deepEqual(await readdir(folder), [`app.${extension}`]);
      await writeFile(join(folder, "worker.mjs"), "throw new Error('the application has a worker, too')");
      await assertLeads(folder, `app.${extension}`);
      await assertLeads(folder, `app.${extension}`, nodeThatReadsOnly(outfile));
      await assertLeadsBlocked(folder, `app.${extension}`);
    });

    it(`esbuild, ${format}, minified: a busy program and its witness's thread find the driver`, TIMEOUT, async () => {
      const folder = await output();
      const outfile = join(folder, `app.${extension}`);
      const program = `import { Democracy } from "@polis/democracy";
        import { postgres } from "@polis/democracy/witness";
        const witness = postgres("postgres://127.0.0.1/app", { proofs: false });
        const democracy = new Democracy({ cluster: "app", source: "127.0.0.1:0", witness, stallTimeout: 60_000 });
        new BroadcastChannel("driver").onmessage = ({ data }) => { console.log(data); process.exit(); };
        setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120));`;
      const driver = `exports.Pool = class { on() {} end() {} connect() { return new Promise(() => {}); } };
        if (!require("node:worker_threads").isMainThread) new BroadcastChannel("driver").postMessage("in a thread");`;
      await mkdir(join(folder, "node_modules/pg"), { recursive: true });
      // An import that never ends stands for one that takes many turns.
      const exports = { import: "./slow.mjs", require: "./index.js" };
      const files = {
        "index.js": driver,
        "slow.mjs": "await new Promise(() => {});",
        "package.json": JSON.stringify({ exports }),
      };
      for (const [name, text] of Object.entries(files)) await writeFile(join(folder, "node_modules/pg", name), text);
      const entryPoints = [await source("esbuild_driver.mjs", program)];
      await require("esbuild").build({ entryPoints, outfile, bundle: true, platform: "node", format, minify: true });
      assert.equal((await run(process.execPath, [outfile], tmpdir())).stdout, "in a thread\n");
    });
  }

  it("esbuild: a program without a witness gets no witness's thread", TIMEOUT, async () => {
    const hasThread = async (contents) => {
      const wanted = { stdin: { contents, resolveDir: here }, bundle: true, platform: "node", write: false };
      return /democracy-\w+-thread/.test((await require("esbuild").build(wanted)).outputFiles[0].text);
    };
    assert.deepEqual([await hasThread(PROGRAM), await hasThread(WITH_WITNESS)], [false, true]);
  });

  it("esbuild, with custom conditions, which leave out `module`", TIMEOUT, async () => {
    const folder = await output();
    const wanted = { entryPoints: [await source("esbuild_conditions.mjs")], outfile: join(folder, "app.cjs") };
    await require("esbuild").build({ ...wanted, bundle: true, platform: "node", conditions: ["production"] });
    await assertLeads(folder, "app.cjs");
  });

  it("esbuild: a second entry point puts the worker in its own file", TIMEOUT, async () => {
    const { build } = require("esbuild");
    const folder = await output();
    const entryPoints = { app: await source("esbuild_two.mjs"), "democracy-worker": "@polis/democracy/worker" };
    const outExtension = { ".js": ".mjs" };
    await build({
      entryPoints,
      outdir: folder,
      outExtension,
      bundle: true,
      platform: "node",
      format: "esm",
      absWorkingDir: here,
    });
    assert.deepEqual((await readdir(folder)).sort(), ["app.mjs", "democracy-worker.mjs"]);
    // Breaking the worker file makes the program fail, which proves that the file is used.
    await assertLeads(folder, "app.mjs");
    await writeFile(join(folder, "democracy-worker.mjs"), "throw new Error('the worker in the file')");
    const failed = await run(process.execPath, [join(folder, "app.mjs")], folder).catch((error) => error);
    assert.match(failed.stderr, /the worker in the file/);
    assert.doesNotMatch(/^WorkerError: .*/m.exec(failed.stderr)[0], /bundler/);
  });

  testWebpack({ module: false });

  it("Deno runs the npm package with or without --allow-read", {
    ...TIMEOUT,
    skip: DENO === undefined && "there is no Deno",
  }, async () => {
    await source("plain.mjs");
    const deno = [DENO, "run", "--quiet", "--no-config", "--node-modules-dir=manual", "--no-prompt", "--allow-net"];
    await assertLeads(here, "plain.mjs", deno);
    await assertLeads(here, "plain.mjs", [...deno, "--allow-read"]);
  });

  it("deno bundle, of the npm package", { ...TIMEOUT, skip: DENO === undefined && "there is no Deno" }, async () => {
    const folder = await output();
    const args = [
      "bundle",
      "--quiet",
      "--no-config",
      "--node-modules-dir=manual",
      "--outdir",
      folder,
      await source("deno.mjs"),
    ];
    await run(DENO, args, here);
    await assertLeads(folder, "deno.js", [DENO, "run", "--quiet", "--allow-all", "--no-prompt"]);
    const flags = ["--allow-net", "--allow-read=.", "--allow-write=.", "--allow-sys=uid,hostname"];
    await assertLeadsBlocked(folder, "deno.js", [DENO, "run", "--quiet", "--no-prompt", ...flags]);
  });

  it("deno bundle, of the JSR sources, with workerUrl", {
    ...TIMEOUT,
    skip: DENO === undefined && "there is no Deno",
  }, async () => {
    const folder = await output();
    const from = ["--quiet", "--config", process.env.POLIS_CONFIG, "--node-modules-dir=none"];
    const sources = new URL(".", process.env.POLIS_SOURCE);
    const named = (text) =>
      text.replace("@polis/democracy/worker", new URL("src/worker/main.ts", sources)).replace(
        "@polis/democracy",
        process.env.POLIS_SOURCE,
      );
    await mkdir(join(folder, "in"));
    const app = join(folder, "in/app.ts");
    const worker = join(folder, "in/worker.ts");
    await writeFile(app, named(TOLD));
    await writeFile(worker, named('import "@polis/democracy/worker";'));
    await run(DENO, ["bundle", ...from, "--outdir", join(folder, "out"), app, worker], here);
    await assertLeads(join(folder, "out"), "app.js", [
      DENO,
      "run",
      "--quiet",
      "--no-config",
      "--allow-all",
      "--no-prompt",
    ]);
  });

  it("a single executable that lacks its store's driver advises to pass it", {
    ...TIMEOUT,
    skip: "Bun" in globalThis && "only Node builds one",
  }, async () => {
    const folder = await output();
    const contents = `import { postgres } from "@polis/democracy/witness";
      postgres("postgres://127.0.0.1:1/app", { proofs: false }).read("k", new AbortController().signal)
        .catch((error) => console.log(error.message));`;
    const [main, app, config] = ["app.cjs", "app.exe", "sea.json"].map((name) => join(folder, name));
    const stdin = { contents, resolveDir: here };
    await require("esbuild").build({ stdin, outfile: main, bundle: true, platform: "node", logLevel: "error" });
    await writeFile(config, JSON.stringify({ main, output: app }));
    await run(process.execPath, ["--build-sea", config], folder);
    assert.match((await run(app, [], folder)).stdout, /single executable, .*postgres\(url, \{ driver \}\)/u);
  });

  it("deno compile", { ...TIMEOUT, skip: DENO === undefined && "there is no Deno" }, async (test) => {
    const folder = await output();
    const app = join(folder, "app");
    const args = ["compile", "--quiet", "--no-config", "--node-modules-dir=manual", "--allow-all", "--output", app];
    const compiled = await run(DENO, [...args, await source("compiled.mjs")], here).catch((error) => error);
    // `deno compile` downloads the runtime binary from Deno's server.
    if (compiled instanceof Error && !await has(app) && /download|sending request|denort/i.test(compiled.stderr)) {
      return test.skip(
        `Deno could not fetch its runtime: ${/error sending request|denort[^\n]*/i.exec(compiled.stderr)?.[0]}`,
      );
    }
    assert.ok(!(compiled instanceof Error), compiled.stderr);
    assert.deepEqual(await run(app, [], folder), { stdout: "led\n", stderr: "" });
  });

  for (const [format, extension] of [["esm", "mjs"], ["cjs", "cjs"]]) {
    it(`sources bundled without the worker report the remedy, ${format}`, TIMEOUT, async () => {
      const { build } = require("esbuild");
      const folder = await output();
      const outfile = join(folder, `app.${extension}`);
      const contents = PROGRAM.replace("@polis/democracy", fileURLToPath(process.env.POLIS_SOURCE));
      const packages = join(here, "node_modules");
      await build({
        stdin: { contents, resolveDir: here },
        outfile,
        bundle: true,
        platform: "node",
        format,
        nodePaths: [packages],
        logOverride: { "empty-import-meta": "silent" },
      });
      const failed = await run(process.execPath, [outfile], folder).catch((error) => error);
      assert.notEqual(failed.code, 0);
      const remedy =
        /WorkerError: Cannot run the worker.*, build 'import "@polis\/democracy\/worker";' as a module of its own, and give its URL as "workerUrl"/;
      assert.match(failed.stderr, remedy);
    });
  }
});
