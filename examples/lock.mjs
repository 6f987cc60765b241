// Lets one process at a time build and install. Each claims the lock with a file that is named after its pid, and has
// the lock if it then finds no claim of another running process. So the claim of a killed process holds nobody up.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const FOLDER = fileURLToPath(new URL(".lock", import.meta.url));

function isRunning(pid) {
  try {
    // On Linux, a killed process keeps its pid as a zombie (state Z) until it is reaped, which some containers never do.
    if (existsSync("/proc/self/stat")) return !/\) Z /u.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Adds a claim for a process, and returns the function that withdraws it. */
export function claim(pid) {
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(`${FOLDER}/${pid}`, "");
  return () => rmSync(`${FOLDER}/${pid}`, { force: true });
}

/** Waits for the lock, and returns the function that releases it. */
export async function lock() {
  for (let tries = 0;; tries++) {
    const withdraw = claim(process.pid);
    const others = readdirSync(FOLDER).map(Number).filter((pid) => pid > 0 && pid !== process.pid);
    const holder = others.find(isRunning);
    if (holder === undefined) {
      // The system may give these pids to other programs later.
      for (const pid of others) if (!isRunning(pid)) rmSync(`${FOLDER}/${pid}`, { force: true });
      return withdraw;
    }
    withdraw();
    if (tries === 0) console.error(`Waiting for process ${holder} to install. If it does not, delete ${FOLDER}`);
    await sleep(100 + 200 * Math.random()); // at random, so that two that have claimed at once do not meet again
  }
}
