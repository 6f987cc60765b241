/** The npm tarball that JSR makes of the package, which `npx jsr add` installs. A stand-in follows JSR's rules. */

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { stop, transform } from "esbuild";
import { mkdirSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import config from "../../../deno.json" with { type: "json" };
import { temporaryFolder } from "../../repository_copy.ts";
import { installPackages } from "../../../support/harness/packages.ts";
import { capture, LOOPBACK_ONLY } from "../../../support/base/process.ts";
import { published } from "./registry.ts";

const LITERAL_IMPORT = /(?<=\bfrom ?"|\bimport ?"|\bimport\(")(?:\.\.?\/|npm:)[^"]+(?="[;)])/gu;
const NPM_SPECIFIER = /^npm:\/?(@?[^@]+)@([^/]+)(.*)$/u;

const asJavaScript = (path: string): string => path.replace(/\.ts$/u, ".js");

/**
 * Does what `api/src/npm/tarball.rs` in JSR's source does. It compiles the modules that literal imports reach from the
 * entry points, rewrites those imports, and makes their packages dependencies. JSR copies all other files unchanged.
 */
async function compile(files: ReadonlyMap<string, string>) {
  const [modules, dependencies] = [new Map<string, string>(), new Set<string>()];
  const reached = new Set(Object.values(config.exports).map((path) => path.slice(1)));
  for (const path of reached) {
    assert(files.has(path), `the package should have ${path}`);
    const { code } = await transform(files.get(path)!, { loader: "ts", target: "node26" });
    const rewritten = code.replaceAll(LITERAL_IMPORT, (specifier) => {
      const [, name, range, subpath] = NPM_SPECIFIER.exec(specifier) ?? [];
      if (name !== undefined) dependencies.add(`${name}@${range}`);
      else reached.add(posix.join(posix.dirname(path), specifier));
      return name === undefined ? asJavaScript(specifier) : name + subpath;
    });
    modules.set(asJavaScript(path), rewritten);
  }
  return { modules, dependencies: [...dependencies] };
}

const FILES = await published(config);
const { modules, dependencies } = await compile(FILES).finally(stop);

Deno.test("JSR's npm tarball: no module names a TypeScript file, and each file that a module locates is there", () => {
  // An error message that says "like new URL(...)" only gives an example.
  const named = [...modules].flatMap(([path, text]) =>
    [...text.matchAll(/["`](\.\.?\/[\w./-]+\.ts)["`]|(?<!like )new URL\(\s*["`](\.\.?\/[\w./-]+)(\$\{)?/gu)]
      // A template that follows the name computes the extension.
      .map(([, source, file, template]) => posix.join(posix.dirname(path), source ?? file + (template ? ".js" : "")))
  );
  assert(named.includes("/src/worker/main.js"), `the worker should be among ${named}`);
  assertEquals(named.filter((path) => !modules.has(path) && (path.endsWith(".ts") || !FILES.has(path))), []);
});

Deno.test("JSR's npm tarball: Node runs exec, and manifests once kubernetes-models is installed", async () => {
  using folder = temporaryFolder();
  const root = `${folder.cwd}/node_modules/${config.name}`;
  const install = async (packages: string[]) => {
    await installPackages(folder.cwd, packages);
    for (const [path, text] of [...FILES, ...modules, ["/package.json", '{ "type": "module" }']]) {
      mkdirSync(posix.dirname(root + path), { recursive: true });
      writeFileSync(root + path, text);
    }
  };
  const cli = (...args: string[]) =>
    capture("node", [`${root}/src/cli/mod.js`, ...args], { cwd: folder.cwd, env: LOOPBACK_ONLY });
  const manifests = () => cli("manifests", "--name", "app", "--image", "registry.example/app:1", "--secret-name=s");

  await install(dependencies);
  assertStringIncludes((await manifests()).stderr, "npm install --no-save kubernetes-models@5");
  if (Deno.build.os !== "windows") {
    const alone = ["--source", "127.0.0.1:0", "--peers", "", "--timeout", "10s", "--quarantine", "until-idle"];
    const exec = await cli("exec", ...alone, "--", "echo", "led");
    assertEquals([exec.code, exec.stdout], [0, "led\n"], exec.stderr);
  }
  await install([...dependencies, "kubernetes-models"]);
  const { stdout, stderr } = await manifests();
  assertStringIncludes(stdout, "kind: StatefulSet", stderr);
});
