/**
 * Reads a process's resource usage on Linux.
 *
 * @module
 */

/** A process's resource usage so far. */
export interface ProcessUsage {
  /** CPU time of all threads, in ms. */
  readonly cpu: number;
  /** Resident memory in MiB. */
  readonly memory: number;
}

/** Length of a `/proc/PID/stat` tick in ms. It is 100 Hz on every Linux that runs Deno or Node. */
const TICK = 10;

/** Reads a process's usage. Returns undefined if `/proc` is unavailable. */
export async function usageOf(pid: number): Promise<ProcessUsage | undefined> {
  try {
    const stat = await Deno.readTextFile(`/proc/${pid}/stat`);
    const status = await Deno.readTextFile(`/proc/${pid}/status`);
    // The name of the program, in parentheses, may have spaces.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const [user, system] = [Number(fields[11]), Number(fields[12])];
    const kibibytes = Number(/^VmRSS:\s+(\d+)/mu.exec(status)?.[1]);
    return { cpu: (user + system) * TICK, memory: kibibytes / 1024 };
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}
