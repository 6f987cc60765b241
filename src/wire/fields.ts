/**
 * Types that make the compiler check that every message field is handled.
 *
 * @module
 */

/**
 * An object with one property for each field of `Part`. An encoder writes `void ({ field: write(...), ... } satisfies
 * Steps<Part>)`, with the fields in wire order. If `Part` gains a field that the encoder does not write, the encoder no
 * longer compiles.
 *
 * The object itself is never used, so the optimizer removes it. A table with a function for each field would give the
 * same check, but would create garbage for every datagram.
 */
export type Steps<Part> = { readonly [Name in keyof Part]-?: unknown };
