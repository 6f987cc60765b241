/**
 * What a store must say about itself. Connecting, deadlines, loading a driver and hiding passwords are the same for all.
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
  /** Whether it can lose a text by itself. */
  readonly isPatient?: boolean;
  /** The npm packages that can reach it, the preferred one first. */
  readonly packages: readonly string[];
  /** A command that Deno runs straight from a registry has no project to install anything in, so it fetches this. */
  readonly fetched: string;
  /** Returns the runtime's own driver, if it has one. Throws a WitnessError if that is switched off. */
  builtIn?(): unknown;
  /** Parses a text that has one of the prefixes. Throws a TypeError that begins with `label` and quotes nothing. */
  readUrl(text: string, label: string): StoreUrl;
  /** Validates the names that place the records, or throws a TypeError or RangeError. Absent if the store takes none. */
  readTable?(options: TableOptions): TableOptions;
  /** Returns the way to connect with the exports of a package, or undefined if they are no driver of this store. */
  through(driver: unknown): Connect | undefined;
  /** Whether a driver's error is a refusal that no waiting ends: of the login, of a right, or of the database's name. */
  isDenial(error: Error): boolean;
  /** Whether a parameter can hold a secret, although its name does not say so. */
  hidesSecret?(name: string, value: string): boolean;
  /** Says what to change in the URL after a call has failed for this reason, if that is known. */
  remedy?(url: StoreUrl, reason: string): string | undefined;
}
