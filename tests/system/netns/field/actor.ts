/**
 * Runs members as Deno and Node processes in network namespaces.
 *
 * @module
 */

import { capture } from "../../../../support/base/process.ts";
import { until } from "../../../../support/harness/waiting.ts";
import type { Network } from "../../../../support/harness/netns/network.ts";
import type { Task, Word } from "./member.ts";
import { Child } from "../../../../support/harness/child.ts";
import { sendSignal } from "../../../../support/base/signals.ts";

const MEMBER = "tests/system/netns/field/member.ts";
const WORKER = "src/worker/main.ts";
const MUTE = "tests/system/netns/field/mute.ts";

/** How a member is started in one runtime. */
export interface Runtime {
  readonly name: "Deno" | "Node";
  readonly command: readonly string[];
  readonly workerUrl?: string;
}

/** Fetches all dependencies up front, because the namespaces cannot reach a registry. */
export async function prepareRuntimes(folder: string): Promise<readonly Runtime[]> {
  await mustRun(["cache", "--quiet", MEMBER, WORKER, MUTE]);
  const deno: Runtime = { name: "Deno", command: [Deno.execPath(), "run", "-A", "--quiet", "--cached-only", MEMBER] };
  await mustRun(["bundle", "--quiet", "--platform", "deno", "--outdir", folder, MEMBER, WORKER]);
  await Deno.writeTextFile(`${folder}/package.json`, JSON.stringify({ type: "module" }));
  const script = (path: string): string => `${folder}/${path.replace(/\.ts$/u, ".js")}`;
  return [deno, { name: "Node", command: ["node", script(MEMBER)], workerUrl: `file://${script(WORKER)}` }];
}

async function mustRun(args: readonly string[]): Promise<void> {
  const { ok, stderr } = await capture(Deno.execPath(), args);
  if (!ok) throw new Error(`"${args.join(" ")}" failed: ${stderr}`);
}

/** Starts an unresponsive name server in a place. Returns a function that stops it. */
export async function startMute(network: Network, place: string): Promise<() => Promise<void>> {
  const [program = "", ...args] = [
    ...network.enter(place),
    Deno.execPath(),
    "run",
    "-A",
    "--quiet",
    "--cached-only",
    MUTE,
  ];
  const child = new Deno.Command(program, { args, stdin: "null", stdout: "piped", stderr: "inherit" }).spawn();
  const output = child.stdout.getReader();
  await output.read();
  return async () => {
    sendSignal(child, "SIGKILL");
    await child.status;
    await output.cancel();
  };
}

/** A member process and its output. */
export class Actor extends Child {
  readonly id: string;
  readonly words: Word[] = [];

  constructor(network: Network, place: string, runtime: Runtime, task: Task) {
    const { options } = task;
    const id = options.id ?? place;
    const more = runtime.workerUrl === undefined ? {} : { workerUrl: runtime.workerUrl };
    const full: Task = { ...task, options: { ...options, id, broadcast: false, ...more } };
    super([...network.enter(place), ...runtime.command, JSON.stringify(full)]);
    this.id = id;
  }

  /** Returns the last output line of the given type. */
  last<Type extends Word["type"]>(type: Type): Extract<Word, { type: Type }> | undefined {
    return this.words.findLast((word): word is Extract<Word, { type: Type }> => word.type === type);
  }

  /** Waits until `condition` holds. On timeout, the error includes the member's recent output. */
  async says(what: string, condition: () => boolean, ms = 20_000): Promise<void> {
    await until(`${this.id} says ${what}`, condition, ms).catch((error) => {
      throw new Error(
        `${error.message}\nIt said: ${JSON.stringify(this.words.slice(-5))}\n${this.stderr.slice(-2000)}`,
      );
    });
  }

  /** Asks the member to close. Resolves to the time its process took to exit on its own, in ms. */
  async close(): Promise<number> {
    const from = performance.now();
    await this.say("close");
    await this.over;
    return performance.now() - from;
  }

  protected override hear(line: string): void {
    this.words.push(JSON.parse(line));
  }
}

/** Waits until the actors see each other and agree that one of them leads. Resolves to the leader. */
export async function agreedAmong(actors: readonly Actor[]): Promise<Actor> {
  const ids = actors.map(({ id }) => id).sort();
  const leading = (): Actor | undefined => actors.find((actor) => actor.last("state")?.leads);
  await until(`${ids.join(", ")} agree`, () => {
    const leader = leading();
    return leader !== undefined && actors.every((actor) => {
      const state = actor.last("state");
      return state?.leader === leader.id && [...state.nodes].sort().join() === ids.join();
    });
  }, 30_000).catch((error) => {
    throw new Error(`${error.message}: ${JSON.stringify(actors.map((actor) => [actor.id, actor.words.slice(-3)]))}`);
  });
  const leader = leading();
  if (leader === undefined) throw new Error("Nobody leads any more");
  return leader;
}
