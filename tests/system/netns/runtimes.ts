/**
 * Prepares the Deno and Node member programs that run in network namespaces.
 *
 * @module
 */

import { IN_DENO, type Launch } from "../../../support/harness/member_process.ts";
import { capture } from "../../../support/base/process.ts";
import type { Network } from "../../../support/harness/netns/network.ts";

/** The runtime of a member. */
export type Runtime = "deno" | "node";

const MEMBER = "support/harness/member.ts";
const WORKER = "src/worker/main.ts";

async function mustRun(args: readonly string[], what: string): Promise<void> {
  const { ok, stderr } = await capture(Deno.execPath(), args);
  if (!ok) throw new Error(`Cannot ${what}: ${stderr}`);
}

/** The runtimes available for starting members. */
export class Runtimes {
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Fetches all dependencies up front, because the namespaces cannot reach a registry. Also builds JavaScript bundles
   * for Node.
   */
  static async prepare(): Promise<Runtimes> {
    await mustRun(["cache", "--quiet", MEMBER], "cache what members import");
    const folder = await Deno.makeTempDir({ prefix: "democracy_netns_" });
    await mustRun(
      ["bundle", "--quiet", "--platform", "deno", "--outdir", folder, MEMBER, WORKER],
      "bundle a member for Node",
    );
    // Otherwise Node treats the bundles as CommonJS.
    await Deno.writeTextFile(`${folder}/package.json`, JSON.stringify({ type: "module" }));
    return new Runtimes(folder);
  }

  /** Returns a member's runtime. Every second member runs in Node. */
  of(index: number): Runtime {
    return index % 2 === 0 ? "deno" : "node";
  }

  /** Returns the command that starts the member with this index in a place. */
  launch(index: number, network: Network, place: string): Launch {
    const [program = "", ...enter] = network.enter(place);
    if (this.of(index) === "deno") {
      const [run = "", ...flags] = IN_DENO.args;
      return { program, args: [...enter, IN_DENO.program, run, "--cached-only", ...flags] };
    }
    const [member, worker] = [MEMBER, WORKER].map((path) => `${this.#folder}/${path.replace(/\.ts$/, ".js")}`);
    return { program, args: [...enter, "node", `${member}`], workerUrl: `file://${worker}` };
  }

  /** Removes the build output. */
  async remove(): Promise<void> {
    await Deno.remove(this.#folder, { recursive: true });
  }
}
