/**
 * Types that protect the _kernel_, the code in `lease/` and `voters/` that "at most one leader" rests on, from
 * _policy_, the rest of the core. None of them exists at run time.
 *
 * @module
 */

// The brands are private members, because a spread drops those: `{ ...genuine, now: 0 }` has no brand.
declare class FactBrand {
  private readonly isFact: true;
}

/** Marks an object that policy may neither create nor copy. */
export declare class Genuine {
  private readonly isGenuine: true;
}

/**
 * A value that the kernel must believe because it cannot check it, such as the time. Only `../fact.ts` makes one, and
 * policy never gets one.
 */
export type Fact<Value> = Value & FactBrand;

/** The public members of a type, without its brand. */
export type Fields<Whole> = Pick<Whole, keyof Whole>;

/**
 * A deeply read-only type. Like `readonly`, it refuses writes but not assignment to the writable type, so the kernel
 * can take a view back and write to it without a cast. `deno task tidy` reports other code that makes such an
 * assignment.
 */
export type View<Whole> = Whole extends string | number | boolean | null | undefined | ((...args: never) => unknown)
  ? Whole
  : Whole extends Map<infer Key, infer Item> ? MapView<Key, View<Item>>
  : Whole extends Set<infer Item> ? SetView<View<Item>>
  : Whole extends (infer Item)[] ? ArrayView<View<Item>>
  // A read-only array is left as it is. In the core its items are immutable already, and a view of the recursive type
  // of JSON values would never end.
  : Whole extends readonly unknown[] ? Whole
  : Whole extends Genuine ? Members<Whole> & Genuine
  : Fields<Whole> extends Whole ? Members<Whole>
  // What remains are classes with private fields, which only their own methods can change.
  : Whole;

type Members<Whole> = { readonly [Key in keyof Whole]: View<Whole[Key]> };

/**
 * The type of a mutating method in a view. It fits any signature, so the view is still a `Map`, `Set` or array, but a
 * call does not compile.
 */
// deno-lint-ignore no-explicit-any
type Refused = (this: never, ...args: any[]) => any;

interface MapView<Key, Item> extends Map<Key, Item> {
  readonly set: Refused;
  readonly delete: Refused;
  readonly clear: Refused;
}

interface SetView<Item> extends Set<Item> {
  readonly add: Refused;
  readonly delete: Refused;
  readonly clear: Refused;
}

/** An array to which only `Pushed` can be added. */
export interface ArrayView<Item, Pushed extends Item = never> extends Array<Item> {
  readonly [index: number]: Item;
  readonly length: number;
  push(...items: Pushed[]): number;
  readonly pop: Refused;
  readonly shift: Refused;
  readonly unshift: Refused;
  readonly splice: Refused;
  readonly sort: Refused;
  readonly reverse: Refused;
  readonly fill: Refused;
  readonly copyWithin: Refused;
}
