/**
 * Observes the calls of one of the runtime's methods for a while, without changing what they do.
 *
 * @module
 */

type Observer = (...args: unknown[]) => void;

/**
 * The state of the function that replaces an observed method. Other copies of this library read it too, so its fields
 * must keep their meaning.
 */
interface Wrapping {
  readonly original: (...args: unknown[]) => unknown;
  readonly observers: Set<Observer>;
}

const WRAPPING = Symbol.for("@polis/democracy/wrapping");

/**
 * Calls `observer` before each call of the method, and returns a function that stops this. All observers share one
 * wrapper, even across copies of this library, because nested wrappers could be removed only in the reverse order. The
 * last observer to stop puts the original method back, unless the application has replaced the wrapper since.
 */
export function observe(owner: object, method: string, observer: Observer): () => void {
  const current = Reflect.get(owner, method);
  const wrapper = Object.hasOwn(current, WRAPPING) ? current : wrap(current);
  const { original, observers }: Wrapping = wrapper[WRAPPING];
  observers.add(observer);
  Reflect.set(owner, method, wrapper);
  return () => {
    observers.delete(observer);
    if (observers.size === 0 && Reflect.get(owner, method) === wrapper) Reflect.set(owner, method, original);
  };
}

function wrap(original: Wrapping["original"]): { readonly [WRAPPING]: Wrapping } {
  const observers = new Set<Observer>();
  function wrapper(this: unknown, ...args: unknown[]): unknown {
    for (const observer of [...observers]) observer(...args);
    return Reflect.apply(original, this, args);
  }
  return Object.assign(wrapper, { [WRAPPING]: { original, observers } });
}
