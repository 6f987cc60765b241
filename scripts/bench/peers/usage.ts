/**
 * Reads a process's resource usage on Linux.
 *
 * @module
 */

/** Exact time on a CPU in ms, by thread id. The main thread has the id of the process. */
type Threads = ReadonlyMap<number, number>;

/** Reads the CPU time of each thread. The kernel counts it in ns. */
export function threadsOf(pid: number): Threads {
  const threads = new Map<number, number>();
  for (const { name } of Deno.readDirSync(`/proc/${pid}/task`)) {
    try {
      threads.set(Number(name), parseInt(Deno.readTextFileSync(`/proc/${pid}/task/${name}/schedstat`)) / 1e6);
    } catch (error) {
      // Any thread but the main one may have ended since it was listed.
      if (Number(name) === pid) throw error;
    }
  }
  return threads;
}

/** Reads the resident memory, or its peak, in MiB. */
export function memoryOf(pid: number, field: "VmRSS" | "VmHWM" = "VmRSS"): number {
  return parseInt(Deno.readTextFileSync(`/proc/${pid}/status`).split(`${field}:`)[1] ?? "") / 1024;
}

/** Returns the ms of CPU between two readings. Threads that ended in between are left out. */
export function spentBetween(before: Threads, after: Threads): number {
  return [...after].reduce((sum, [id, cpu]) => sum + cpu - (before.get(id) ?? 0), 0);
}

/** Reads the ms of CPU that a process's threads have used since they started. */
export function cpuOf(pid: number): number {
  return spentBetween(new Map(), threadsOf(pid));
}

/** Starts measuring a process. The returned function gives its ms of CPU per second since this call. */
export function meter(pid: number): () => number {
  const [before, begun] = [threadsOf(pid), performance.now()];
  return () => spentBetween(before, threadsOf(pid)) / (performance.now() - begun) * 1000;
}
