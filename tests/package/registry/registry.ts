/**
 * A package registry on loopback that speaks the part of JSR's HTTP protocol that Deno needs: `meta.json`,
 * `<version>_meta.json` and the files of a version, as publishing would store them.
 *
 * @module
 */

import { jsrFiles } from "../../../scripts/release/jsr.ts";

const ROOT = new URL("../../../", import.meta.url);

const TYPES: Readonly<Record<string, string>> = { ".ts": "text/typescript", ".js": "text/javascript" };

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly exports: Readonly<Record<string, string>>;
  readonly imports: Readonly<Record<string, string>>;
}

/** A running registry. */
export interface Registry extends AsyncDisposable {
  readonly url: string;
  /** `127.0.0.1:port`. */
  readonly host: string;
  /** The paths requested so far. */
  readonly asked: readonly string[];
}

async function* sources(path: string): AsyncGenerator<string> {
  for await (const { name, isDirectory } of Deno.readDir(new URL(path, ROOT))) {
    if (isDirectory) yield* sources(`${path}${name}/`);
    else if (name.endsWith(".ts")) yield `${path}${name}`;
  }
}

/** Replaces import map specifiers with their targets, as publishing does. */
function unfurl(text: string, imports: Readonly<Record<string, string>>): string {
  return text.replace(
    /^((?:import|export)\b[^"]*|.*\bimport\()"([^".][^"]*)"/gm,
    (whole, before, specifier) => {
      // A key that ends with a slash matches as a prefix.
      const name = specifier in imports
        ? specifier
        : Object.keys(imports).find((each) => each.endsWith("/") && specifier.startsWith(each));
      return name === undefined ? whole : `${before}"${imports[name]}${specifier.slice(name.length)}"`;
    },
  );
}

async function checksum(text: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
  return `sha256-${new Uint8Array(digest).toHex()}`;
}

/** Returns the package's modules and its rewritten pages as JSR stores them, by path with a leading slash. */
export async function published(manifest: Manifest): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const path of ["mod.ts", ...await Array.fromAsync(sources("src/"))]) {
    files.set(`/${path}`, unfurl(await Deno.readTextFile(new URL(path, ROOT)), manifest.imports));
  }
  for (const [path, text] of await jsrFiles()) files.set(`/${path}`, unfurl(text, manifest.imports));
  return files;
}

/** Returns all responses by path: JSON for the protocol and code for the modules. */
async function answersOf(manifest: Manifest): Promise<Map<string, string>> {
  const { name, version, exports } = manifest;
  const [scope, packageName] = name.slice(1).split("/");
  const files = await published(manifest);
  const listed: Record<string, { size: number; checksum: string }> = {};
  for (const [path, text] of files) {
    listed[path] = { size: new TextEncoder().encode(text).length, checksum: await checksum(text) };
  }
  const answers = new Map<string, string>();
  const latest = { scope, name: packageName, latest: version, versions: { [version]: {} } };
  answers.set(`/${name}/meta.json`, JSON.stringify(latest));
  answers.set(`/${name}/${version}_meta.json`, JSON.stringify({ manifest: listed, exports }));
  for (const [path, text] of files) answers.set(`/${name}/${version}${path}`, text);
  return answers;
}

/** Serves the package of this repository on a free port of 127.0.0.1. */
export async function startRegistry(): Promise<Registry> {
  const answers = await answersOf(JSON.parse(await Deno.readTextFile(new URL("deno.json", ROOT))));
  const asked: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const { pathname } = new URL(request.url);
    asked.push(pathname);
    const text = answers.get(pathname);
    if (text === undefined) return new Response("not found", { status: 404 });
    const type = TYPES[pathname.slice(-3)] ?? "application/json";
    return new Response(text, { headers: { "content-type": `${type}; charset=utf-8` } });
  });
  const host = `127.0.0.1:${server.addr.port}`;
  return { url: `http://${host}`, host, asked, [Symbol.asyncDispose]: () => server.shutdown() };
}
