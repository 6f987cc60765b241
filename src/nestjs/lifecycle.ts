/**
 * Ties the member and its jobs to the hooks of an application.
 *
 * @module
 */

import type { Democracy } from "../api/democracy.ts";
import type { NestModules } from "./container.ts";
import { watchStart } from "./failed_start.ts";
import { findMarked } from "./marks.ts";
import { type JobDefaults, startMarked } from "./start.ts";

/** The member's part in one application. */
export class Lifecycle {
  readonly #democracy: Democracy;
  readonly #modules: NestModules;
  readonly #defaults: JobDefaults;
  #stopWatching: (() => void) | undefined;
  #started: Promise<void> | undefined;
  #closed: Promise<void> | undefined;

  constructor(democracy: Democracy, modules: NestModules, defaults: JobDefaults) {
    this.#democracy = democracy;
    this.#modules = modules;
    this.#defaults = defaults;
  }

  /** Closes the member if the start fails from now on, because it would keep the process running. */
  watch(): void {
    this.#stopWatching ??= watchStart(this.#modules, () => this.close());
  }

  /** Starts the jobs, once: a test may initialize both its module and an application made from it. */
  start(): Promise<void> {
    this.#stopWatching?.();
    return this.#started ??= startMarked(this.#democracy, findMarked(this.#modules), this.#defaults);
  }

  /** Waits for running work, and closes the member, once. */
  async close(): Promise<void> {
    this.#stopWatching?.();
    // Any other close would cut short the graceful one that SIGTERM has begun. A mock may lack the method.
    await (this.#closed ??= this.#democracy.close?.({ graceful: true }));
  }
}
