/**
 * Reads a process's resource usage on Linux.
 *
 * @module
 */

/** A thread's usage. */
export interface ThreadUsage {
  /** Exact time on a CPU, in ms. */
  readonly cpu: number;
  /** Voluntary context switches. */
  readonly wakeUps: number;
}

/** Usage by thread id. The main thread has the id of the process. */
export type Threads = ReadonlyMap<number, ThreadUsage>;

const UNUSED: ThreadUsage = { cpu: 0, wakeUps: 0 };

/** Parses the files in `/proc/PID/task/TID`. */
export function parseThread(read: (file: "schedstat" | "status") => string): ThreadUsage {
  return {
    cpu: parseInt(read("schedstat")) / 1e6,
    wakeUps: Number(/^voluntary_ctxt_switches:\s+(\d+)/mu.exec(read("status"))?.[1]),
  };
}

/** Reads the usage of each thread since it started. */
export function threadsOf(pid: number): Threads {
  const threads = new Map<number, ThreadUsage>();
  for (const { name } of Deno.readDirSync(`/proc/${pid}/task`)) {
    try {
      threads.set(Number(name), parseThread((file) => Deno.readTextFileSync(`/proc/${pid}/task/${name}/${file}`)));
    } catch (error) {
      // Any thread but the main one may have ended since it was listed.
      if (Number(name) === pid) throw error;
    }
  }
  return threads;
}

/** Reads the resident memory in MiB. */
export function memoryOf(pid: number): number {
  return Number(/^VmRSS:\s+(\d+)/mu.exec(Deno.readTextFileSync(`/proc/${pid}/status`))?.[1]) / 1024;
}

function byField(value: (field: keyof ThreadUsage) => number): ThreadUsage {
  return { cpu: value("cpu"), wakeUps: value("wakeUps") };
}

/** Returns each thread's usage per second between two readings. Threads that ended in between are left out. */
export function ratesOf(before: Threads, after: Threads, seconds: number): Threads {
  return new Map(
    [...after].map((
      [id, usage],
    ) => [id, byField((field) => (usage[field] - (before.get(id) ?? UNUSED)[field]) / seconds)]),
  );
}

/** Adds up the usage of several threads. */
export function totalOf(threads: Iterable<ThreadUsage>): ThreadUsage {
  return [...threads].reduce((sum, usage) => byField((field) => sum[field] + usage[field]), UNUSED);
}

/** Starts measuring a process. The returned function gives its usage per second since this call. */
export function meter(pid: number): () => Threads {
  const [before, begun] = [threadsOf(pid), performance.now()];
  return () => ratesOf(before, threadsOf(pid), (performance.now() - begun) / 1000);
}
