/**
 * How far this process's container is from its memory limit. `process.availableMemory()` would count the page cache as
 * used, and that fills the limit of any container that reads files.
 *
 * @module
 */

import { builtin } from "../../base/builtin.ts";
import { memoryBelowLimit, optional } from "../../base/permission.ts";

/** The two versions of Linux's control groups. */
const CGROUPS = [
  {
    line: /^0::(.*)$/mu,
    root: "/sys/fs/cgroup",
    limit: "memory.max",
    usage: "memory.current",
    cache: /^(?:in)?active_file (\d+)$/gmu,
  },
  {
    line: /^\d+:memory:(.*)$/mu,
    root: "/sys/fs/cgroup/memory",
    limit: "memory.limit_in_bytes",
    usage: "memory.usage_in_bytes",
    cache: /^total_(?:in)?active_file (\d+)$/gmu,
  },
];

/** Returns bytes, or Infinity if no limit is known. `read` returns "" for a missing file. */
export function freeMemory(
  read: (path: string) => string = readIfAllowed,
  estimate: () => number = memoryBelowLimit,
): number {
  const groups = read("/proc/self/cgroup");
  // Deno shows these files only with --allow-all.
  if (groups === "") return estimate();
  let least = Infinity;
  for (const { line, root, limit, usage, cache } of CGROUPS) {
    // The limit may be a parent's, and a container may see its own group as the root.
    for (const path = line.exec(groups)?.[1]?.split("/") ?? []; path.length > 0; path.pop()) {
      const textOf = (file: string): string => read(`${root}${path.join("/")}/${file}`);
      const unused = parseInt(textOf(limit)) - parseInt(textOf(usage));
      if (Number.isNaN(unused)) continue;
      const cached = textOf("memory.stat").matchAll(cache).reduce((sum, [, bytes]) => sum + Number(bytes), 0);
      least = Math.min(least, unused + cached);
    }
  }
  return least;
}

function readIfAllowed(path: string): string {
  return optional({ name: "read", path }, () => builtin("node:fs").readFileSync(path, "utf8")) ?? "";
}
