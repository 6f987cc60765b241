/**
 * Starts members in a disguise, and asks what they can prove.
 *
 * @module
 */

import { randomBytes } from "node:crypto";
import type { Followed } from "../../../support/base/process.ts";
import type { LocalProcesses } from "./local_processes.ts";

/** Members of `programs/attached.mjs`, under `programs/disguise.mjs`. */
export class Prover {
  readonly #stage: LocalProcesses;
  readonly #node: readonly string[];
  readonly #settings: object;

  constructor(stage: LocalProcesses, node: readonly string[], settings: object) {
    this.#stage = stage;
    this.#node = [...node, "--import=./disguise.mjs"];
    this.#settings = settings;
  }

  /** Resolves once the member has looked at the others. */
  async join(settings: object = {}): Promise<Followed & { place: string; gone: readonly string[] }> {
    const name = randomBytes(8).toString("hex");
    const started = this.#stage.start(this.#node, "attached.mjs", { ...this.#settings, ...settings, name });
    const { ends } = await this.#stage.event("ends", (event) => event.name === name);
    return { ...started, place: name, gone: ends.gone };
  }

  /** Whether a new member takes that one for gone. */
  async proves({ place }: { place: string }, settings: object = {}): Promise<boolean> {
    const newcomer = await this.join(settings);
    await end(newcomer);
    return newcomer.gone.includes(place);
  }
}

/** Kills a program, and waits for its end. */
export async function end({ kill, ended }: Followed): Promise<void> {
  kill();
  await ended;
}
