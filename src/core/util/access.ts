/**
 * Types that limit what policy can do with the kernel. None of them exists at run time.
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

/** What the kernel must believe, because it cannot check it. See `../fact.ts`. Policy never gets one. */
export type Fact<Value> = Value & FactBrand;

/** The public members of a type, without its brand. */
export type Fields<Whole> = Pick<Whole, keyof Whole>;

/**
 * A deeply read-only type. Like `readonly`, it refuses writes but not assignment to the writable type, so the kernel takes
 * it back without a cast. `deno task tidy` finds other code that does so directly.
 */
export type View<Whole> = Whole extends string | number | boolean | null | undefined | ((...args: never) => unknown)
  ? Whole
  : Whole extends Map<infer Key, infer Item> ? MapView<Key, View<Item>>
  : Whole extends Set<infer Item> ? SetView<View<Item>>
  : Whole extends (infer Item)[] ? ArrayView<View<Item>>
  // The items of a read-only array are immutable here, and those of JSON would recurse without end.
  : Whole extends readonly unknown[] ? Whole
  : Whole extends Genuine ? Members<Whole> & Genuine
  : Fields<Whole> extends Whole ? Members<Whole>
  // A class with private fields guards itself.
  : Whole;

type Members<Whole> = { readonly [Key in keyof Whole]: View<Whole[Key]> };

/** A method that fits any signature, but cannot be called. */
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
