/**
 * Validates the names that place the records in MongoDB.
 *
 * @module
 */

import { JOIN } from "../../base/checks.ts";

/**
 * The longest names in bytes. Joined by a dot, they fit the 235 bytes that a sharded collection's full name may have.
 */
const MONGODB_NAME_BYTES = { database: 63, collection: 171 } as const;

/** Says why a database cannot hold the records, if it cannot. */
export function databaseFault(name: string): string | undefined {
  // A write to the database "local" satisfies any write concern without being replicated, so a failover would lose it.
  if (name === "local") return 'a database other than "local", which MongoDB does not replicate';
  return /[/\\. "$\p{Cc}]/u.test(name) ? 'a database without a space or any of / \\ . " $ in its name' : undefined;
}

/** Returns the value of the option, or throws a TypeError or RangeError. */
export function checkDatabaseName(option: string, name: string | undefined): string | undefined {
  if (name === undefined) return undefined;
  JOIN.text(option, name, MONGODB_NAME_BYTES.database);
  const fault = databaseFault(name);
  if (fault !== undefined) throw JOIN.outOfRange(option, fault, name);
  return name;
}

/** Returns the value of the option, or throws a TypeError or RangeError. */
export function checkCollectionName(option: string, name: string | undefined): string | undefined {
  if (name === undefined) return undefined;
  JOIN.text(option, name, MONGODB_NAME_BYTES.collection);
  if (/^(?:system)?\.|\.\.|\.$|[$\p{Cc}]/u.test(name)) {
    throw JOIN.outOfRange(option, 'a name without a $, a stray dot or the reserved prefix "system."', name);
  }
  return name;
}
