/**
 * Pods as processes, in Deno and in Node.
 *
 * @module
 */

import { capture, ROOT } from "../../../support/base/process.ts";
import { Child } from "../../../support/harness/child.ts";

/** The runtime of a pod's program. */
export type Runtime = "deno" | "node";

/** A line that a pod has printed. */
export type Line = { readonly [name: string]: unknown };

const HERE = `${ROOT}/tests/kubernetes/control_plane`;
const POD_TIME = 30_000;

/** Starts pods as local processes. */
export class PodStarter {
  readonly runtimes: readonly Runtime[] = ["deno", "node"];
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** Bundles the library into one JavaScript file, because Node cannot load TypeScript. */
  static async make(): Promise<PodStarter> {
    const folder = await Deno.makeTempDir({ prefix: "democracy_pods_" });
    const output = ["--platform", "deno", "-o", `${folder}/library.mjs`];
    const { ok, stderr } = await capture(Deno.execPath(), ["bundle", ...output, `${HERE}/entry.ts`]);
    if (!ok) throw new Error(`Cannot bundle the library for Node: ${stderr}`);
    return new PodStarter(folder);
  }

  /** Starts a pod with only `environment` and the variables that any process needs. */
  start(runtime: Runtime, task: Line, environment: Readonly<Record<string, string>> = {}): Pod {
    const [program, library] = runtime === "node"
      ? [["node"], `file://${this.#folder}/library.mjs`]
      : [[Deno.execPath(), "run", "-A", "--quiet"], `file://${HERE}/entry.ts`];
    const command = [...program, `${HERE}/pod.mjs`, library, JSON.stringify(task)];
    const inherited = ["PATH", "HOME", "DENO_DIR", "XDG_CACHE_HOME"].flatMap((name) => {
      const value = Deno.env.get(name);
      return value === undefined ? [] : [[name, value]];
    });
    const env = { ...Object.fromEntries(inherited), ...environment };
    return new Pod(command, { cwd: ROOT, clearEnv: true, env, stderr: "inherit" });
  }

  /** Removes the build output. */
  async remove(): Promise<void> {
    await Deno.remove(this.#folder, { recursive: true });
  }
}

/** A running pod. */
export class Pod extends Child {
  /** All lines so far. */
  readonly lines: Line[] = [];
  #read = 0;
  #wake = (): void => {};

  /** Returns the next unread line that matches `condition`. Rejects after 30 s with the pod's output. */
  async next(condition: (line: Line) => boolean): Promise<Line> {
    const deadline = performance.now() + POD_TIME;
    while (true) {
      while (this.#read < this.lines.length) {
        const line = this.lines[this.#read++];
        if (line !== undefined && condition(line)) return line;
      }
      const left = deadline - performance.now();
      if (left <= 0) {
        throw new Error(`The pod did not print the expected line in time: ${JSON.stringify(this.lines, null, 1)}`);
      }
      let timer: ReturnType<typeof setTimeout> | undefined;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        timer = setTimeout(resolve, left);
      });
      clearTimeout(timer);
    }
  }

  /** Waits for an update with exactly these peers. */
  async nextPeers(...peers: readonly string[]): Promise<void> {
    await this.next((line) => Array.isArray(line.peers) && line.peers.join() === peers.join());
  }

  /** Stops the pod gracefully. */
  async stop(): Promise<void> {
    await this.closeInput();
    await this.overWithin(POD_TIME);
  }

  protected override hear(line: string): void {
    this.lines.push(JSON.parse(line));
    this.#wake();
  }
}
