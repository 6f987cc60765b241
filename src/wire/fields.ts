/**
 * Types that make the compiler check that every message field is handled.
 *
 * @module
 */

/**
 * One step per field, in wire order: `void ({ ... } satisfies Steps<Part>)`. A new field without a step fails to
 * compile. The literal is unused and optimized away. Unlike a table of per-field functions, it creates no garbage per
 * datagram.
 */
export type Steps<Part> = { readonly [Name in keyof Part]-?: unknown };
