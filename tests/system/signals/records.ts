/**
 * Reads what members have recorded in the directory of `local()`.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";

/** Returns the latest record of the voters of the cluster "app". Running members may prune a version at any time. */
export function recordIn(directory: string) {
  const read = (name: string) => {
    try {
      return JSON.parse(readFileSync(`${directory}/${name}`, "utf8"));
    } catch (error) {
      if (error.code !== "ENOENT") throw error;
    }
  };
  return readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((name) => /app.*record\.\d+$/.test(name))
    .map(read).filter((record) => record?.sets !== undefined).sort((one, other) => one.version - other.version).at(-1);
}
