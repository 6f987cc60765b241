/**
 * Notices when a promise is awaited.
 *
 * @module
 */

class ObservedPromise<Value> extends Promise<Value> {
  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  onAwait = (): void => {};

  // `await` bypasses `then` for a native promise, but calls it for a subclass. So this method sees every `await`.
  override then<Fulfilled = Value, Rejected = never>(
    onFulfilled?: ((value: Value) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((reason: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    this.onAwait();
    return super.then(onFulfilled, onRejected);
  }
}

/** Returns a promise with the same outcome, which calls `act` whenever it is awaited or given a handler. */
export function onAwait<Value>(promise: Promise<Value>, act: () => void): Promise<Value> {
  const observed = new ObservedPromise<Value>((resolve) => resolve(promise));
  observed.onAwait = act;
  return observed;
}
