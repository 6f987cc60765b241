/**
 * A promise that tracks whether it is awaited.
 *
 * @module
 */

/** A promise that never causes an unhandled rejection. Its owner must report a failure if no caller awaits it. */
export class WatchedPromise<Value> extends Promise<Value> {
  /** Derived promises are ordinary ones. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  /** Whether it was awaited, or given a handler. */
  isAwaited = false;

  constructor(executor: (resolve: (value: Value) => void, reject: (error: Error) => void) => void) {
    super(executor);
    super.then(undefined, () => {});
  }

  // `await` bypasses `then` for plain promises, but calls it for a subclass. So this override also notices an `await`.
  override then<Fulfilled = Value, Rejected = never>(
    onFulfilled?: ((value: Value) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((reason: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    this.isAwaited = true;
    return super.then(onFulfilled, onRejected);
  }
}
