/**
 * A witness whose client the library opens from a URL.
 *
 * @module
 */

import { DEFAULTS } from "../../base/limits.ts";
import { sleep } from "../../base/waits.ts";
import { attachOf, withAttach } from "../../host/seams.ts";
import type { Witness } from "../../host/witness.ts";
import { warnOfKillTimeout } from "../pm2.ts";
import type { TableOptions } from "./table_options.ts";
import { Usage } from "./usage.ts";
import { storeFailure } from "./failures.ts";
import { STORE_KINDS } from "./kinds.ts";
import { type Connect, ignore, type Link } from "./link.ts";
import { withEitherPassword } from "./plus_signs.ts";
import type { StoreUrl } from "./store_url.ts";

/** How long a client has to say goodbye to its server, in ms. */
const CLOSING_TIME = 250;
/** A call is overdue after this share of the member's `timeout`. The member repeats it after a whole one. */
const OVERDUE_SHARE = 1 / 2;
/** How long an unused client stays open, in ms. It outlasts the pause between a voter's reads. */
const IDLE_TIME = 60_000;

/**
 * Connects at the first call, and again after every failed, aborted or overdue one. That one rule covers a store that is
 * down at the start, a restart, a connection that hangs, and a name that has moved to a new primary. Errors name the
 * server, and never the password.
 */
export class StoreConnection implements Witness {
  /** As for the link's witness, which does not exist before the first call. */
  readonly patient: boolean;
  readonly adaptiveOutage = true;
  readonly #url: StoreUrl;
  readonly #load: () => Connect | Promise<Connect>;
  readonly #options: TableOptions;
  readonly #now: () => number;
  /** The open links, each with its unanswered calls. */
  readonly #calls = new Map<Link, Set<{ readonly start: number }>>();
  readonly #usage = new Usage(IDLE_TIME, () => void this.close());
  /** When each link last answered. */
  readonly #answeredAt = new WeakMap<Link, number>();
  /** The link for new calls. */
  #link: Link | undefined;
  #connect: Connect | undefined;

  /** `load` is called when a member or a call first needs the driver. The options are validated. */
  constructor(
    url: StoreUrl,
    load: () => Connect | Promise<Connect>,
    options: TableOptions,
    now: () => number = () => performance.now(),
  ) {
    this.patient = STORE_KINDS[url.kind].isPatient ?? false;
    this.#url = url;
    this.#load = load;
    this.#options = options;
    this.#now = now;
    withAttach(this, async (attachment) => {
      this.#connect ??= await load();
      warnOfKillTimeout(attachment);
      const member = this.#usage.join(attachment);
      const link = this.#link;
      link?.ready?.then(() => attachOf(link.witness)?.(member)).catch(ignore);
    });
  }

  read(key: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#call(signal, ({ witness }) => witness.read(key, signal));
  }

  swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<boolean> {
    return this.#call(signal, ({ witness }) => witness.swap(key, expected, next, signal));
  }

  /** Reads without creating a table. */
  peek(key: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#call(
      signal,
      async (link) => await link.lacksTable?.(signal) ? undefined : link.witness.read(key, signal),
    );
  }

  /** Closes the clients. Never rejects, and does not wait for a server that hangs. */
  async close(): Promise<void> {
    const over = new AbortController();
    const closed = Promise.all([...this.#calls.keys()].map((link) => this.#drop(link)));
    await Promise.race([closed, sleep(CLOSING_TIME, over.signal)]);
    over.abort();
  }

  async #call<Result>(signal: AbortSignal, call: (link: Link) => Promise<Result>): Promise<Result> {
    const connect = this.#connect ??= await this.#load();
    signal.throwIfAborted();
    if (this.#link?.isLost?.()) void this.#drop(this.#link);
    if (this.#link !== undefined && this.#isOverdue(this.#link)) this.#link = undefined;
    try {
      return await withEitherPassword(
        this.#url,
        (url) => this.#callOn(this.#link ??= this.#open(connect, url), signal, call),
      );
    } catch (error) {
      throw storeFailure(this.#url, error);
    }
  }

  async #callOn<Result>(link: Link, signal: AbortSignal, call: (link: Link) => Promise<Result>): Promise<Result> {
    // Nothing is sent while the caller is still making calls, so that time is not the server's.
    const pending = { start: Infinity };
    queueMicrotask(() => pending.start = this.#now());
    const calls = this.#calls.get(link) ?? new Set();
    this.#calls.set(link, calls.add(pending));
    try {
      const result = await this.#usage.during(signal, () => Promise.resolve(link.ready).then(() => call(link)));
      this.#answeredAt.set(link, this.#now());
      return result;
    } catch (error) {
      if (link === this.#link) this.#link = undefined;
      throw error;
    } finally {
      calls.delete(pending);
      // A former link stays open for its other calls: the server may only be slow, and one may be a last write.
      if (link !== this.#link && calls.size === 0) void this.#drop(link);
    }
  }

  #isOverdue(link: Link): boolean {
    const timeouts = [...this.#usage.members].map(({ timeout }) => timeout);
    const limit = this.#now() - OVERDUE_SHARE * (timeouts.length === 0 ? DEFAULTS.timeout : Math.min(...timeouts));
    const [oldest] = this.#calls.get(link) ?? [];
    // A link that still answers only has a queue, and further clients would make its server slower.
    return oldest !== undefined && Math.max(oldest.start, this.#answeredAt.get(link) ?? -Infinity) <= limit;
  }

  #open(connect: Connect, url: StoreUrl): Link {
    const link = connect(url, this.#options);
    const members = [...this.#usage.members];
    const attach = (): Promise<unknown> => Promise.all(members.map((member) => attachOf(link.witness)?.(member)));
    return { ...link, ready: Promise.resolve(link.ready).then(attach) };
  }

  async #drop(link: Link): Promise<void> {
    if (link === this.#link) this.#link = undefined;
    if (!this.#calls.delete(link)) return;
    try {
      await link.close();
    } catch {
      // It has already ended.
    }
  }
}
