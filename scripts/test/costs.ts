/**
 * What each test file has cost.
 *
 * @module
 */

const LISTED = 20;
/** The unit of the times in `/proc`. */
const TICKS_PER_SECOND = 100;

/** Collects the seconds that files take. Only Linux tells their processor time. */
export class Costs {
  readonly #files: { readonly file: string; readonly wall: number; readonly cpu: number }[] = [];
  #counted = cpuOfChildren();

  /** Notes a file whose process has just ended. If two end in the same instant, one is charged for both. */
  add(file: string, wall: number): void {
    const total = cpuOfChildren();
    this.#files.push({ file, wall, cpu: total - this.#counted });
    this.#counted = total;
  }

  /** Lists the dearest files. */
  table(): string {
    const column = (seconds: number): string => seconds.toFixed(1).padStart(7);
    const rows = this.#files.toSorted((a, b) => b.cpu - a.cpu || b.wall - a.wall).slice(0, LISTED)
      .map(({ file, wall, cpu }) => `${column(cpu)} ${column(wall)}  ${file}`);
    return ["  CPU s  wall s  The dearest files", ...rows].join("\n");
  }
}

/** Returns the processor seconds of all children that have ended, with their own children. */
function cpuOfChildren(): number {
  if (Deno.build.os !== "linux") return 0;
  const [user, system] = Deno.readTextFileSync("/proc/self/stat").split(") ").at(-1)!.split(" ").slice(13);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}
