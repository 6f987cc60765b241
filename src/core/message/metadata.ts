/**
 * The metadata that an application publishes about its member. It travels as JSON text.
 *
 * @module
 */

/** A value that JSON can hold. */
export type JsonValue = string | number | boolean | null | readonly JsonValue[] | Metadata;

/**
 * A JSON object that describes a member, at most 512 bytes when encoded. Properties that are `undefined` are left out.
 */
export type Metadata = { readonly [key: string]: JsonValue | undefined };

/** The object in a JSON text; `null` for metadata that was removed, undefined for any other text. */
export function parseMetadata(text: string): Metadata | null | undefined {
  try {
    const value = JSON.parse(text);
    return typeof value === "object" && !Array.isArray(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The `metadata` property of a member, to be spread into its description. A member without metadata has no such
 * property.
 */
export function metadataField(text: string | undefined): { readonly metadata?: Metadata } {
  const metadata = text === undefined ? undefined : parseMetadata(text);
  return metadata ? { metadata } : {};
}
