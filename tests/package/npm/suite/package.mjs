import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { brokenLinks } from "./links.mjs";

const require = createRequire(import.meta.url);
const root = fileURLToPath(new URL("..", import.meta.resolve("@polis/democracy")));
const manifest = JSON.parse(await readFile(join(root, "package.json"), "utf8"));
const execute = promisify(execFile);

async function files(pattern) {
  const names = (await readdir(root, { recursive: true })).map((name) => name.replaceAll("\\", "/"));
  return names.filter((name) => pattern.test(name) && !name.includes("node_modules"));
}

/** Returns a module's static imports, or all imports that match `pattern`. */
async function importsOf(name, pattern = /(?:^|[;}])(?:import|export)\b[^;"()]*?(?:\bfrom\s*)?"([^"]+)"/gm) {
  const text = await readFile(join(root, name), "utf8");
  return [...text.matchAll(pattern)].map(([, specifier]) => specifier);
}

/** Runs a program in a fresh process that has imported `Democracy`. */
function evaluate(program, ...flags) {
  const text = `const loadedBefore = process.moduleLoadList.length;
    const { Democracy } = await import("@polis/democracy");
    ${program}`;
  return execute(process.execPath, [...flags, "--input-type=module", "--eval", text], { cwd: import.meta.dirname });
}

/** The entry points that a program can import. */
const entries = Object.keys(manifest.exports).filter((entry) => !["./worker", "./package.json"].includes(entry));

/** The name and options of a test. The reason is in the name, because Bun's report has no other place for it. */
const unless = (skip, name, what) => [skip ? `${name} (skipped: this runtime cannot ${what})` : name, { skip }];

describe("package", () => {
  it("is imported as an ES module", async () => {
    const module = await import("@polis/democracy");
    assert.equal(typeof module.Democracy, "function");
    assert.equal(module.default, module.Democracy);
  });

  it("has the entry for Kubernetes, which the main one does not load, and which throws the same errors", async () => {
    const { DiscoveryError } = await import("@polis/democracy");
    const { kubernetes, kubernetesLease, kubernetesPeers, dnsPeers } = await import("@polis/democracy/kubernetes");
    for (const each of [kubernetes, kubernetesPeers, dnsPeers]) assert.equal(typeof each, "function");
    assert.throws(() => kubernetes({ environment: {} }), /POD_NAME/);
    const account = { server: "https://127.0.0.1:1", serviceAccount: join(root, "no_such_folder") };
    const lease = kubernetesLease({ name: "app", namespace: "default", timeLimit: 60_000, ...account });
    await assert.rejects(lease.mint({ term: 1, id: "a", signal: new AbortController().signal }), DiscoveryError);
  });

  it("is one module for each thread, which imports nothing but Node", async () => {
    for (const name of ["dist/mod.js", "dist/democracy-worker.mjs", "dist/democracy-loop.cjs", "dist/guard.mjs"]) {
      const imported = await importsOf(name);
      assert.equal(imported.length > 0, name === "dist/guard.mjs", `only the guard should import, see ${name}`);
      assert.deepEqual(imported.filter((each) => !each.startsWith("node:")), [], name);
      assert.deepEqual(await importsOf(name, /\bimport\(\s*"([^"]+)"/g), [], `${name} loads nothing later`);
    }
  });

  it("has an entry for threads that does not load the library", async () => {
    const loaded = new Set(["./view.js"]);
    for (const name of loaded) {
      for (const each of await importsOf(`dist/${name}`)) if (!each.startsWith("node:")) loaded.add(each);
    }
    assert.ok(!loaded.has("./mod.js"), `view.js should not load mod.js, and loads ${[...loaded]}`);
  });

  it("has an entry for HTTP, whose code is not in the main one", async () => {
    for (const name of ["dist/http.js", "dist/mod.js"]) {
      const text = await readFile(join(root, name), "utf8");
      for (const part of ["x-democracy-hop", '"node:http"']) {
        assert.equal(text.includes(part), name === "dist/http.js", `${part} in ${name}`);
      }
    }
  });

  it("has an entry for witnesses that imports only the library: no driver, chunk or built-in", async () => {
    assert.deepEqual([...new Set(await importsOf("dist/witness.js"))], ["./mod.js"]);
    assert.deepEqual(Object.keys(await import("@polis/democracy/witness")), [
      "denoKv",
      "local",
      "mongodb",
      "mysql",
      "postgres",
      "redis",
      "s3",
    ]);
  });

  it("loads croner only through the entries for jobs and NestJS", async () => {
    for (const entry of entries) {
      const loaded = new Set([manifest.exports[entry].default.replace("./dist", ".")]);
      for (const name of loaded) {
        if (name.startsWith("./")) (await importsOf(`dist/${name}`)).forEach((each) => loaded.add(each));
      }
      assert.equal(loaded.has("croner"), ["./jobs", "./nestjs"].includes(entry), entry);
    }
  });

  const can = process.features.require_module === true;
  for (const entry of entries) {
    const specifier = `@polis/democracy${entry.slice(1)}`;
    it(
      ...unless(!can, `${specifier} is required where Node can`, "require an ES module"),
      async () => {
        const required = require(specifier);
        const imported = await import(specifier);
        assert.ok(Object.keys(imported).length > 0, `${specifier} exports something`);
        for (const name of Object.keys(imported)) {
          assert.equal(required[name], imported[name], `${name} of ${specifier}`);
        }
      },
    );
  }

  it("names the Nodes it runs on, and npm packages only as its dependencies", () => {
    assert.equal(manifest.engines.node, ">=26");
    const programs = ["croner", "yaml"];
    assert.deepEqual(Object.keys(manifest.dependencies).sort(), programs);
    const peers = {
      "kubernetes-models": "^4.5 || ^5",
      "@nestjs/core": "*",
      "@aws-sdk/client-s3": "*",
      "@deno/kv": "*",
      ioredis: "*",
      mongodb: "*",
      mysql2: "*",
      pg: "*",
      postgres: "*",
      redis: "*",
    };
    assert.deepEqual(manifest.peerDependencies, peers);
    for (const name of Object.keys(peers)) assert.deepEqual(manifest.peerDependenciesMeta[name], { optional: true });
    assert.deepEqual(Object.keys(manifest.devDependencies), ["@types/node"]);
    assert.equal(manifest.license, "MIT");
    assert.equal(manifest.type, "module");
  });

  it("gives each entry its files and types, with export conditions in a valid order", async () => {
    for (const [entry, target] of Object.entries(manifest.exports)) {
      if (entry === "./package.json") continue;
      const { types, ...code } = target;
      assert.deepEqual([Object.keys(target)[0], Object.keys(target).at(-1)], ["types", "default"], entry);
      for (const path of [...Object.values(types), ...Object.values(code)]) {
        assert.ok((await readFile(join(root, path))).length > 0, path);
      }
    }
    assert.equal(manifest.bin.democracy, manifest.exports["./cli"].default);
  });

  it("ships the manual, and its links resolve", async () => {
    const paths = await files(/./);
    assert.ok(paths.includes("docs/reference/options.md"), "the package should have the manual");
    assert.deepEqual(brokenLinks(paths, (path) => readFileSync(join(root, path), "utf8")), []);
  });

  it("ships the licenses of inlined packages, and no source files", async () => {
    assert.deepEqual((await files(/\.(ts|css|html|svg)$/)).filter((name) => !name.endsWith(".d.ts")), []);
    for (const name of await files(/\.map$/)) {
      assert.equal(JSON.parse(await readFile(join(root, name), "utf8")).sourcesContent, undefined, name);
    }
    const licenses = await readFile(join(root, "THIRD_PARTY_LICENSES"), "utf8");
    for (const name of ["@bomb.sh/tab", "@exodus/bytes", "@logtape/logtape", "devalue", "strip-json-comments"]) {
      assert.match(licenses, new RegExp(`^${name} [\\d.]+ \\(MIT\\)$`, "m"));
    }
    assert.doesNotMatch(licenses, /\[object Object\]|undefined/);
  });

  it("declares nothing of the member behind the public classes", async () => {
    assert.deepEqual(await files(/(local_member|loop_client|request_gate|wire)\.d\.ts$/), []);
  });

  it("ships the source maps that its modules name, but none for testing or CommonJS, except the loop's", async () => {
    const maps = await files(/\.map$/);
    const named = [];
    for (const name of await files(/\.[cm]?js$/)) {
      const [, map] = /^\/\/# sourceMappingURL=(.*)$/m.exec(await readFile(join(root, name), "utf8")) ?? [];
      if (map !== undefined) named.push(`dist/${map}`);
    }
    assert.deepEqual(named.sort(), maps.sort());
    assert.deepEqual(maps.filter((name) => /testing|\.cjs/.test(name)), ["dist/democracy-loop.cjs.map"]);
  });

  it("imports no TypeScript and nothing from JSR", async () => {
    const names = await files(/\.([cm]?js|d\.m?ts)$/);
    assert.ok(names.length > 20, `${names.length} files`);
    for (const name of names) {
      // Ignore imports in doc comment examples.
      const text = (await readFile(join(root, name), "utf8")).replaceAll(/\/\*\*[^]*?\*\//g, "");
      const specifiers = [...text.matchAll(/\b(?:from|import\()\s*"([^"]+)"/g)].map(([, specifier]) => specifier);
      const wrong = specifiers.filter((each) => /^(jsr|npm|https?):|\.ts$|^@(jsr|std)\//.test(each));
      assert.deepEqual(wrong, [], name);
    }
  });

  it(
    ...unless("Bun" in globalThis, "maps stack traces to source lines", "read the source maps of packages"),
    async () => {
      const program = `import { Democracy } from "@polis/democracy"; new Democracy({ source: 5 });`;
      const args = ["--enable-source-maps", "--input-type=module", "--eval", program];
      const { stderr } = await execute(process.execPath, args, { cwd: import.meta.dirname }).catch((error) => error);
      assert.match(stderr, /^ {4}at new Democracy \(.*api[\\/]democracy\.ts:\d+:\d+\)$/m);
      assert.match(stderr, /^ {4}at resolveOptions \(.*options[\\/]options\.ts:\d+:\d+\)$/m);
    },
  );

  for (const isolation of ["worker", "none"]) {
    it(
      ...unless(
        "Bun" in globalThis,
        `maps stack traces of the loop to source lines, isolation ${isolation}`,
        "read the source maps of packages",
      ),
      async () => {
        const { stdout } = await evaluate(
          `const first = new Democracy({ source: "127.0.0.1:0", peers: [], isolation: "none" });
        await first.ready;
        const second = new Democracy({ source: first.source, peers: [], isolation: "${isolation}" });
        await second.ready.catch((error) => console.log(error));
        await first.close();`,
          "--enable-source-maps",
        );
        const [, line] = /democracy[\\/]src[\\/]transport[\\/]open_socket\.ts:(\d+)/.exec(stdout) ??
          assert.fail(stdout);
        const source = await readFile(new URL("./src/transport/open_socket.ts", process.env.POLIS_SOURCE), "utf8");
        assert.match(source.split("\n")[line - 1], /new AddressInUseError/);
      },
    );
  }

  it(
    ...unless("Bun" in globalThis, "loads no built-in module that a plain member does not need", "list its modules"),
    async () => {
      const { stdout } = await evaluate(
        // Except on Linux, the host's name in the default id needs node:os.
        `const id = process.platform === "linux" ? undefined : "alpha";
      const democracy = new Democracy({ id, source: "127.0.0.1:0", peers: [], timeout: 60_000, quarantine: "until-idle" });
      await democracy.lead(() => console.log(process.moduleLoadList.slice(loadedBefore).join("\\n")));
      await democracy.close();`,
      );
      assert.match(stdout, /^NativeModule worker_threads$/m);
      assert.equal(stdout.match(/^NativeModule (?:crypto|dgram|dns.*|https?|os|zlib|.*undici)$/gm), null);
    },
  );

  it("elects under node --eval, because the worker inherits no invalid flags", async () => {
    const program = `import { Democracy } from "@polis/democracy";
      const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], broadcast: false });
      console.log(await democracy.lead(() => "led"));
      await democracy.close();`;
    const { stdout } = await execute(process.execPath, ["--input-type=module", "--eval", program], {
      cwd: import.meta.dirname,
    });
    assert.equal(stdout, "led\n");
  });
});
