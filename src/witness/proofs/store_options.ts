/**
 * The options that all stores share.
 *
 * @module
 */

import { JOIN } from "../../base/checks.ts";
import { checkDirectory } from "./folder.ts";

/** Options for every witness in a store, such as `postgres()`. */
export interface StoreOptions {
  /**
   * Whether each member leaves a Unix socket or a locked file in `directory`, by which the other processes of its
   * machine can prove that it has ended. They then need not wait for an `outage` after a crash. This needs Linux, macOS
   * or Windows, and in Deno `--allow-all`. Under Node's `--permission`, the member must be allowed to read `/proc` and
   * the home directory and write to `directory`, and on macOS it needs `--allow-child-process`. If the runtime or the
   * directory is unsuitable, the member works without proofs and reports no error.
   *
   * @default true
   */
  readonly proofs?: boolean;
  /**
   * The directory for the sockets or locked files of `proofs`. It is created if it is missing. It must be on a local
   * file system, and no other user may own it or write to it.
   *
   * The files are in the subdirectory `stores`, which is safe to delete. Keep the rest, which can hold the records of
   * `local()`. A Linux container that restarts in place usually finds its files again, but a new one needs a volume.
   *
   * @default ".local/state/democracy" in the user's home directory
   */
  readonly directory?: string;
  /**
   * The imported package that opens the witness's own connection, such as `pg` or `mongodb`. Pass it in a bundle that
   * runs without `node_modules`, or to choose between two that are installed. Such a bundle needs it even if you pass a
   * client of the package `postgres`. A driver that you pass works only on the main thread, so a blocked main thread
   * then counts as an outage of the store.
   *
   * @default The first of the store's drivers that is installed
   */
  readonly driver?: object;
}

/**
 * Returns the shared options, validated, or throws a TypeError or RangeError. `others` names further options that are
 * allowed, and that the caller validates.
 */
export function readStoreOptions(options: StoreOptions, others: readonly string[] = []): StoreOptions {
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    // A string is not quoted in the error, because it may be a connection string with a password.
    if (typeof options === "string") throw new TypeError('Cannot join: "options" must be an object, got a string');
    throw JOIN.wrongType("options", "an object, such as { proofs: false }", options);
  }
  JOIN.known(options, ["proofs", "directory", "driver", ...others]);
  if (options.driver !== undefined && Object(options.driver) !== options.driver) {
    throw new TypeError(
      `Cannot join: "driver" must be an imported package, got a value of type ${typeof options.driver}`,
    );
  }
  return {
    proofs: options.proofs === undefined ? undefined : JOIN.boolean("proofs", options.proofs),
    directory: checkDirectory(options.directory),
    driver: options.driver,
  };
}
