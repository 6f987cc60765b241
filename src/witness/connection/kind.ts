/**
 * The interface by which each kind of store describes its URLs, its drivers and its errors. The code for connecting,
 * deadlines, loading a driver and hiding passwords is shared by all stores.
 *
 * @module
 */

import type { TableOptions } from "./table_options.ts";
import type { Connect } from "./link.ts";
import type { StoreUrl } from "./store_url.ts";

/** One kind of store that a URL can name. */
export interface StoreKind {
  /** The name of its adapter. */
  readonly name: StoreUrl["kind"];
  /** Its name in messages. */
  readonly title: string;
  /** How its URLs begin, in lower case. The first is the usual one. */
  readonly prefixes: readonly string[];
  /** The environment variable that usually holds its URL. */
  readonly variable: string;
  /** Whether the store can lose a record by itself, as Redis can. The option `patient` then defaults to true. */
  readonly isPatient?: boolean;
  /** The npm packages that can reach it, the preferred one first. */
  readonly packages: readonly string[];
  /**
   * The driver's `npm:` specifier. The `democracy` command imports it when Deno runs the command straight from a
   * registry, where there is no project to install a package in. Deno fetches it at its first use, so the command must
   * run once before a machine goes offline or its lock file is frozen. After `deno compile`, it cannot fetch.
   */
  readonly fetched: string;
  /** Returns the runtime's own driver, if it has one. Throws a WitnessError if that is switched off. */
  builtIn?(): unknown;
  /**
   * Parses a URL that has one of the prefixes. Throws a TypeError that begins with `label`, and that quotes no part of
   * the URL, which may hold a password.
   */
  readUrl(text: string, label: string): StoreUrl;
  /**
   * Validates the options `schema` and `table`, or throws a TypeError or RangeError. Absent if the store takes neither.
   */
  readTable?(options: TableOptions): TableOptions;
  /**
   * Throws a TypeError if the URL and these validated options leave the table in doubt. `isSchemaShared` says that
   * setting `schema` would also move the records of another store.
   */
  checkTable?(url: StoreUrl, options: TableOptions, isSchemaShared?: boolean): void;
  /** Returns a function to connect with the exports of a package, or undefined if they are no driver of this store. */
  through(driver: unknown): Connect | undefined;
  /**
   * Whether a driver's error is one that retrying cannot cure: a refused login, a missing right or an unknown database.
   */
  isDenial(error: Error): boolean;
  /** Whether a URL's parameter can hold a secret, although its name lacks a word such as "password" or "token". */
  hidesSecret?(name: string, value: string): boolean;
  /** Says what to change in the URL after a call has failed for this reason, if that is known. */
  remedy?(url: StoreUrl, reason: string): string | undefined;
}
