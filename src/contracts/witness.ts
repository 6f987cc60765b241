/**
 * The store in which a cluster records its voters.
 *
 * @module
 */

/**
 * A store of short texts with compare-and-swap. It knows nothing of elections.
 *
 * Both calls must be linearizable: a read returns the text of the latest swap that succeeded before it began. A cache,
 * a lagging replica or a store that loses writes can cause two leaders. The calls of a witness that you write or wrap
 * run on the application's thread, so a blocked thread counts as an outage of the witness. `local()`, the witness of
 * Kubernetes and the built-in stores that are given a URL and no `driver` are called from a separate thread during such
 * a block. A call's signal aborts when the member has closed, or after 10 s or one `timeout`, whichever is longer.
 *
 * Several members can share one witness. If you write one on `pg`, give it its own pool, or some of the application's
 * queries may be missing from its traces.
 *
 * A wrapper around a built-in store must pass the signal on unchanged, because it also tells that store what the call
 * is for. A wrapper that both replaces the signal and encodes the texts can let a leader stay on a Postgres server that
 * has turned read-only.
 *
 * @example A witness for members in one process
 * ```ts
 * import type { Witness } from "@polis/democracy";
 *
 * const texts = new Map<string, string>();
 * const witness: Witness = {
 *   read: (key) => Promise.resolve(texts.get(key)),
 *   swap(key, expected, next) {
 *     const isUnchanged = texts.get(key) === expected;
 *     if (isUnchanged) texts.set(key, next);
 *     return Promise.resolve(isUnchanged);
 *   },
 * };
 * ```
 */
export interface Witness {
  /**
   * Names the network namespace of this process. No other namespace may ever get the same name, so use something like a
   * pod's UID. A member that binds an address in that namespace thereby proves that the earlier member at the address
   * has ended, which speeds up recovery after a restart. A name that two machines share can cause two leaders.
   *
   * @default No proof
   */
  readonly place?: string;
  /**
   * The default for the option `patient`, which makes members wait before they replace a missing record. Set it if the
   * store can lose data by itself, as Redis can. With `adaptiveOutage`, such a store always has the short default
   * `outage`.
   *
   * @default false
   */
  readonly patient?: boolean;
  /**
   * The default for the option `adaptiveOutage`.
   *
   * @default false
   */
  readonly adaptiveOutage?: boolean;
  /**
   * With `adaptiveOutage`: names the machine of this process, in at most 253 bytes. Members with one name are expected
   * to fail together. A wrong name can only make recovery slower, or the cluster less tolerant of a store's absence.
   *
   * @default Linux's boot id, or else the host of the member's address
   */
  readonly machine?: string;
  /**
   * Another store for the records of jobs.
   *
   * @default This one, under keys that begin with the `cluster` and `/jobs`
   */
  readonly jobs?: Witness;
  /**
   * Reads a text.
   *
   * @param key The member's `cluster`, or a longer key that begins with it.
   * @param signal Aborts when the answer is no longer needed.
   * @returns The text, or `undefined` if there is none. A member reads `null` as `undefined`.
   * @throws If the store does not answer. The member tries again.
   */
  read(key: string, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Replaces a text if it is unchanged, in one atomic step.
   *
   * @param key The member's `cluster`, or a longer key that begins with it.
   * @param expected The text that must be stored, or `undefined` if there must be none.
   * @param next The new text, of at most 8192 bytes.
   * @param signal Aborts when the answer is no longer needed.
   * @returns `true` if `next` was stored, and `false` if the stored text was not `expected`.
   * @throws If the outcome is unknown. The member tries again.
   */
  swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<boolean>;
}
