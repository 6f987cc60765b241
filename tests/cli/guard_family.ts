/** Finds the processes around a command of `exec`, and signals them as others do. It needs Linux. */

import { readdirSync, readFileSync } from "node:fs";
import process from "node:process";
import { until } from "../../support/harness/waiting.ts";

/** A script's line that lets {@linkcode familyIn} find it. */
export const SHOWS_GUARD = "echo $PPID >guard";

/** The guard's pid is also the id of the command's process group. */
export interface Family {
  readonly guard: number;
  readonly sentinel: number;
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return "";
  }
}

/** Waits for the script that runs in this folder, and for its sentinel. */
export async function familyIn(folder: string): Promise<Family> {
  const family = { guard: 0, sentinel: 0 };
  await until("the sentinel is ready", () => {
    family.guard = Number(read(`${folder}/guard`));
    const stat = new RegExp(`^\\d+ \\(sentinel\\) \\S ${family.guard} `, "u");
    family.sentinel = Number(readdirSync("/proc").find((pid) => stat.test(read(`/proc/${pid}/stat`))));
    return family.guard > 0 && family.sentinel > 0;
  }, 30_000);
  return family;
}

/** Signals all that `exec` has started, as systemd does. */
export function sweep({ guard, sentinel }: Family, name: NodeJS.Signals): void {
  process.kill(sentinel, name);
  process.kill(-guard, name);
}
