/**
 * Rolling updates and rollbacks between real processes. Each step waits for an event, and none for a time.
 *
 * @module
 */

import { assert } from "@std/assert";
import type { ChildProcess } from "node:child_process";
import { sendSignal } from "../../../../support/base/signals.ts";
import type { Project, Step } from "../project.ts";
import type { Move } from "./releases.ts";

const IMPORTS = `import { log, relay, sendReport } from "${new URL("service.mjs", import.meta.url)}";`;

/** The replicas of one service. Several services can share a project. */
export class Service implements AsyncDisposable {
  readonly #project: Project;
  readonly #env: Record<string, string>;
  readonly #replicas: ChildProcess[] = [];

  constructor(project: Project, url = "") {
    this.#project = project;
    this.#env = { CLUSTER: crypto.randomUUID().slice(0, 8), DATABASE_URL: url };
  }

  start(source: string): ChildProcess {
    const file = `${this.#env.CLUSTER}-${this.#replicas.length}.mjs`;
    this.#project.write(file, IMPORTS + source);
    this.#replicas.push(this.#project.start(["node", file], this.#env));
    return this.#replicas.at(-1)!;
  }

  /** Ends replicas one after the other. */
  async stop(replicas: readonly ChildProcess[], signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<void> {
    for (const replica of replicas) {
      const hasEnded = (): boolean => (replica.exitCode ?? replica.signalCode) !== null;
      // In Deno, `replica.kill` sends only the first signal.
      if (!hasEnded()) sendSignal(replica.pid!, signal);
      await this.#project.until("a replica ends", hasEnded);
    }
  }

  steps(type?: string, replicas: readonly ChildProcess[] = this.#replicas): Step[] {
    return this.#project.steps(type).filter((step) => replicas.some(({ pid }) => pid === step.pid));
  }

  /** Waits for a condition. Fails once two replicas have run one firing, or have worked at once. */
  async until(what: string, condition: () => boolean): Promise<void> {
    await this.#project.until(what, () => condition() || this.#fault());
    assert(this.#fault() === undefined, `${this.#fault()} before ${what}`);
  }

  /** Waits until any of the replicas has logged such a step. */
  logs(type: string, replicas: readonly ChildProcess[]): Promise<void> {
    return this.until(`a replica logs "${type}"`, () => this.steps(type, replicas).length > 0);
  }

  #fault(): string | undefined {
    const runners = new Map<number, number>();
    let working: number | undefined;
    for (const { type, pid, at } of this.steps()) {
      if (type === "ended" && pid === working) working = undefined;
      if (type !== "began") continue;
      if (at !== undefined && (runners.get(at) ?? pid) !== pid) return "Two replicas ran one firing";
      if ((working ?? pid) !== pid) return "Two replicas worked at once";
      runners.set(at, working = pid);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop(this.#replicas, "SIGKILL");
  }
}

/** Moves from one replica with a scheduler to `size` members, and back. */
export async function moveSchedule(
  project: Project,
  { old, recipe }: Move,
  { size = 2, pauses = true } = {},
): Promise<void> {
  await using service = new Service(project);
  const first = service.start(old);
  const members = Array.from({ length: size }, () => service.start(recipe));
  for (const member of members) await service.logs("up", [member]);
  await service.until("both releases have met a firing", () => {
    const passed = service.steps("passed").map(({ at }) => at);
    return service.steps("began", [first]).some(({ at }) => passed.includes(at));
  });
  await service.stop([first]);
  for (const member of members) sendSignal(member.pid!, "SIGHUP");
  await service.logs("ended", members);

  const isPaused = (): boolean => members.every((member) => service.steps("paused", [member]).length > 0);
  if (pauses) {
    sendSignal(members[0]!.pid!, "SIGUSR2");
    await service.until("the job is paused", isPaused);
  }
  const back = service.start(old);
  await service.until("the rollback has fired", () => isPaused() && service.steps("ended", [back]).length >= 2);
}

/** Moves from a lock to `size` members that hold it too, through the `further` releases, and back to the lock. */
export async function moveLock(
  project: Project,
  url: string,
  move: Move,
  { size = 2, further = [] as string[] } = {},
): Promise<void> {
  await using service = new Service(project, url);
  const first = service.start(move.old);
  await service.logs("began", [first]);
  const members = Array.from({ length: size }, () => service.start(move.recipe));
  for (const member of members) await service.logs("up", [member]);
  await service.logs("refused", members);
  await service.stop([first]);
  await service.logs("began", members);

  for (const source of further.flatMap((each) => members.map(() => each))) {
    members.push(service.start(source));
    await service.logs("up", members.slice(-1));
    await service.stop([members.shift()!]);
    await service.logs("began", members);
  }

  const back = service.start(move.old);
  await service.logs("refused", [back]);
  await service.stop(members);
  await service.logs("began", [back]);
}
