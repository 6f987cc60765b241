/**
 * Turns the signals that would end this process into an `AbortSignal`, so that a run can clean up first.
 *
 * @module
 */

const EXIT_CODES = [["SIGINT", 130], ["SIGTERM", 143], ["SIGHUP", 129]] as const;

/** Listens until it is disposed of. */
export class Interruption implements Disposable {
  /** The code with which the first signal would have ended the process. */
  exitCode: number | undefined;
  readonly #controller = new AbortController();
  readonly #listeners = new DisposableStack();

  constructor() {
    for (const [name, code] of Deno.build.os === "windows" ? [] : EXIT_CODES) {
      const listener = (): void => {
        this.exitCode ??= code;
        this.#controller.abort();
      };
      Deno.addSignalListener(name, listener);
      this.#listeners.defer(() => Deno.removeSignalListener(name, listener));
    }
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  [Symbol.dispose](): void {
    this.#listeners.dispose();
  }
}
