/**
 * Import rules. Imports follow the order of the layers, and form no cycle. That holds for types too.
 *
 * @module
 */

import { dirname } from "node:path/posix";
import type { Facts, Import } from "./facts.ts";

/** From first to last; a module imports from its own layer and those after it. */
const LAYERS = [
  "entry",
  "api",
  "host",
  "options",
  "discovery",
  "worker",
  "relay",
  "transport",
  "ipc",
  "wire",
  "contracts",
  "core",
  "base",
];

/** Packages that published code may import, in addition to `node:` modules. */
const DEPENDENCIES = ["@exodus/bytes", "@logtape/logtape", "devalue"];

/**
 * Separate entry points and their additional allowed packages. They depend on the library, which never loads them. They
 * run a process, so they may read its environment.
 */
const COMPANIONS: Readonly<Record<string, readonly string[]>> = {
  fence: [],
  http: [],
  jobs: ["croner"],
  kubernetes: ["kubernetes-models"],
  metrics: ["@opentelemetry/api"],
  nestjs: [],
  sidecar: ["hono", "@hono/node-server"],
  cli: ["commander", "@bomb.sh/tab", "strip-json-comments", "yaml"],
  testing: [],
  ui: [],
  view: [],
  witness: [],
};

function layerOf(path: string): number {
  const folder = /^src\/([^/]+)\//.exec(path)?.[1];
  const layer = LAYERS.indexOf(folder ?? "entry");
  return layer === -1 ? LAYERS.indexOf("entry") : layer;
}

/** The companion that a file belongs to, if any. */
export function companionOf(path: string): string | undefined {
  const folder = /^src\/([^/]+)\//.exec(path)?.[1];
  return folder !== undefined && Object.hasOwn(COMPANIONS, folder) ? folder : undefined;
}

/** Whether the file ships to users. */
export function isPublished(path: string): boolean {
  return path === "mod.ts" || path.startsWith("src/");
}

/** The core's folders, from the top. A file may import from its own and lower ones. */
const CORE_FLOORS = ["", "witness", "election", "membership", "lease", "context", "voters", "input", "message", "util"];

/** The layers of the files in the core's top directory that are not at the top. Any layer may import the types of effects. */
const CORE_BOTTOM: Readonly<Record<string, string>> = {
  "src/core/context.ts": "context",
  "src/core/drop.ts": "context",
  "src/core/effect.ts": "input",
  "src/core/input.ts": "input",
  "src/core/saved_state.ts": "input",
};

function coreProblem(path: string, target: string): string | undefined {
  if (!path.startsWith("src/core/") || target === "src/core/effect.ts") return undefined;
  const floorOf = (file: string): number =>
    CORE_FLOORS.indexOf(CORE_BOTTOM[file] ?? /^src\/core\/(\w+)\//.exec(file)?.[1] ?? "");
  return floorOf(target) >= floorOf(path) ? undefined : `imports ${target}: that file is in a higher layer`;
}

/** The jobs' folders, from the top. */
const JOB_FLOORS = ["admin", "schedules", "runs", "member", "rules", "patterns", "records"];

function jobsProblem(path: string, target: string): string | undefined {
  const [from, to] = [path, target].map((file) => /^src\/jobs\/(\w+)\//.exec(file)?.[1]);
  if (from === undefined || to === undefined) return undefined;
  return JOB_FLOORS.indexOf(to) >= JOB_FLOORS.indexOf(from)
    ? undefined
    : `imports ${target}: ${from} comes after ${to}`;
}

/** The kernel checks what it is told only at its entries. */
function kernelProblem(path: string, target: string): string | undefined {
  const folder = /^src\/core\/(?:lease|voters)\//.exec(target)?.[0];
  if (folder === undefined || path.startsWith(folder) || target === `${folder}mod.ts`) return undefined;
  return `imports ${target}: the only entry to that folder is its mod.ts`;
}

/** The path of an imported file of this repository; undefined for anything else. */
export function targetOf(path: string, specifier: string): string | undefined {
  if (!/^\.{1,2}\//.test(specifier)) return undefined;
  return new URL(specifier, `file:///${path}`).pathname.slice(1);
}

function layerProblem(path: string, target: string): string | undefined {
  if (!isPublished(target)) return `published code imports ${target}, which is not published`;
  if (path.startsWith("src/core/") && !target.startsWith("src/core/") && target !== "src/base/limits.ts") {
    return `the core imports ${target}: it may import only itself and src/base/limits.ts`;
  }
  const core = target === "src/base/limits.ts" ? undefined : coreProblem(path, target) ?? kernelProblem(path, target);
  if (core !== undefined) return core;
  if (companionOf(target) !== undefined && companionOf(path) === undefined) {
    return `imports ${target}: the library never loads its companions`;
  }
  if (path.startsWith("src/cli/") && /^src\/(?:ui\/page|worker)\//.test(target)) {
    return `imports ${target}: move what the command shares with that code to a lower layer`;
  }
  const from = layerOf(path);
  const to = layerOf(target);
  return to >= from ? undefined : `imports ${target}: ${LAYERS[from]} comes after ${LAYERS[to]}`;
}

function packageProblem(path: string, specifier: string): string | undefined {
  if (path.startsWith("src/core/")) return `the core imports "${specifier}": it may import only itself`;
  if (specifier.startsWith("node:")) return undefined;
  const allowed = [...DEPENDENCIES, ...COMPANIONS[companionOf(path) ?? ""] ?? []];
  if (allowed.some((name) => specifier === name || specifier.startsWith(`${name}/`))) return undefined;
  return `imports "${specifier}": this code depends on ${allowed.join(", ")} and node: modules only`;
}

/** The top folders of the code that is not published. Each may import from those after it, and from the library. */
const TOOL_FLOORS = ["tests", "scripts", "support"];

function toolProblem(path: string, target: string): string | undefined {
  const [from, to] = [path.split("/")[0]!, target.split("/")[0]!];
  return TOOL_FLOORS.slice(0, TOOL_FLOORS.indexOf(from)).includes(to)
    ? `imports ${target}: ${from} comes after ${to}`
    : undefined;
}

/** Describes the problem with an import, or returns undefined if it is allowed. */
export function importProblem(path: string, imported: Import): string | undefined {
  const target = targetOf(path, imported.specifier);
  if (!isPublished(path)) return target && toolProblem(path, target);
  if (target === undefined) return packageProblem(path, imported.specifier);
  return jobsProblem(path, target) ?? layerProblem(path, target);
}

/** Returns each import cycle once, as a list of paths. */
export function cycles(files: readonly Facts[]): string[][] {
  const edges = new Map(files.map((file) => [
    file.path,
    file.imports.filter(({ kind }) => kind !== "dynamic").map(({ specifier }) => targetOf(file.path, specifier))
      .filter((target): target is string => target !== undefined),
  ]));
  return cyclesIn(edges);
}

/** The trees in which folders form no cycle. Each subfolder counts by itself, and so does the top folder. */
const ACYCLIC_TREES = ["src/cli/", "src/host/"];

/** An import from one folder into another. */
export interface Crossing {
  readonly path: string;
  readonly line: number;
  readonly target: string;
}

/** Returns cycles between folders, each as one import for every step. Dynamic imports count too. */
export function folderCycles(files: readonly Facts[]): Crossing[][] {
  const crossings = new Map<string, Map<string, Crossing>>();
  for (const { path, imports } of files) {
    const tree = ACYCLIC_TREES.find((each) => path.startsWith(each));
    if (tree === undefined) continue;
    const from = dirname(path);
    const byFolder = crossings.get(from) ?? new Map<string, Crossing>();
    crossings.set(from, byFolder);
    for (const { specifier, line } of imports) {
      const target = targetOf(path, specifier);
      if (target?.startsWith(tree) && dirname(target) !== from) byFolder.set(dirname(target), { path, line, target });
    }
  }
  const edges = new Map([...crossings].map(([from, byFolder]) => [from, [...byFolder.keys()]]));
  return cyclesIn(edges).map((folders) => folders.slice(1).map((to, step) => crossings.get(folders[step]!)!.get(to)!));
}

/** Each cycle ends with the node that it begins with. */
function cyclesIn(edges: ReadonlyMap<string, readonly string[]>): string[][] {
  const done = new Set<string>();
  const found: string[][] = [];
  const walk = (node: string, trail: string[]): void => {
    const start = trail.indexOf(node);
    if (start !== -1) {
      found.push([...trail.slice(start), node]);
      return;
    }
    if (done.has(node)) return;
    for (const target of edges.get(node) ?? []) walk(target, [...trail, node]);
    done.add(node);
  };
  for (const node of edges.keys()) walk(node, []);
  return found;
}
