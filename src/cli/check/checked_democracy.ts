/**
 * A member that leads only while its health check passes.
 *
 * @module
 */

import { sleep } from "../../base/waits.ts";
import { Democracy } from "../../api/democracy.ts";
import type { Options } from "../../options/options.ts";
import type { UpdateOptions } from "../../options/update.ts";
import type { CheckFailure, HealthCheck } from "./health_check.ts";

/**
 * A member that may lead only while its check passes and no operator has cordoned it, which is `update({ eligible:
 * false })`. A passing check does not lift a cordon, and lifting a cordon does not override a failing check.
 */
export class CheckedDemocracy extends Democracy {
  /**
   * Called and awaited when the check begins to fail, before the member gives up the lead. `exec` stops its command
   * here.
   */
  drain: () => Promise<unknown> | undefined = () => undefined;
  readonly #stop = new AbortController();
  /** The latest `eligible` that the user has set, whatever the check says. */
  #isAllowed: boolean;
  /** Whether the latest check has passed. Undefined before the first result. */
  #passes: boolean | undefined;

  /** Calls `tell` whenever the result changes. */
  constructor(options: Options, check: HealthCheck, tell: (message: string) => void) {
    super({ ...options, eligible: false });
    this.#isAllowed = options.eligible ?? true;
    // The watch rejects only if the member has failed or closed, and the code that made the member reports that.
    this.#watch(check, tell).catch(() => {});
  }

  override update(options: UpdateOptions): Promise<void> {
    const { eligible } = options;
    if (eligible === undefined) return super.update(options);
    const updated = super.update({ ...options, eligible: eligible && this.#passes === true });
    this.#isAllowed = eligible;
    return updated;
  }

  override close(options?: Parameters<Democracy["close"]>[0]): Promise<void> {
    this.#stop.abort();
    return super.close(options);
  }

  async #watch(check: HealthCheck, tell: (message: string) => void): Promise<void> {
    const { signal } = this.#stop;
    await this.ready;
    // The kinds of result that have been printed since the check last changed between passing and failing. Each is
    // printed once.
    const told = new Set<CheckFailure["kind"] | undefined>();
    while (!signal.aborted) {
      const failure = await check.run(signal);
      const passes = failure === undefined;
      if (signal.aborted) return;
      const hasChanged = passes !== this.#passes;
      if (hasChanged) told.clear();
      if (!told.has(failure?.kind)) tell(messageOf(failure));
      told.add(failure?.kind);
      if (hasChanged) {
        if (!passes) await this.drain();
        this.#passes = passes;
        await this.update({ eligible: this.#isAllowed });
      }
      await sleep(check.interval, signal);
    }
  }
}

function messageOf(failure: CheckFailure | undefined): string {
  if (failure === undefined) return "The check passes";
  return failure.kind === "failed"
    ? `The check fails (${failure.reason}): this member will not lead until it passes`
    : `Cannot start the check, so this member will not lead: ${failure.reason}`;
}
