/**
 * A witness in Postgres or Redis whose client the command owns.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { codeOf } from "../../base/error_code.ts";
import { sleep } from "../../base/sleep.ts";
import { type Attachment, attachOf, withAttach } from "../../host/attachment.ts";
import type { Witness } from "../../host/witness.ts";
import type { Connect, Link } from "./links.ts";
import { type StoreUrl, titleOf, withoutPassword } from "./store_url.ts";

/** How long a client has to say goodbye to its server, in ms. */
const CLOSING_TIME = 250;

/**
 * Connects at the first call, and again after every failed or aborted one. That one rule covers a store that is down at
 * the start, a restart, a connection that hangs, and a name that has moved to a new primary. Errors name the server,
 * and never the password.
 */
export class StoreConnection implements Witness {
  /** As for `redis()`, which does not exist before the first call. */
  readonly patient: boolean;
  readonly #url: StoreUrl;
  readonly #connect: Connect;
  #link: Link | undefined;
  #attachment: Attachment | undefined;

  constructor(url: StoreUrl, connect: Connect) {
    this.patient = url.kind === "redis";
    this.#url = url;
    this.#connect = connect;
    withAttach(this, (attachment) => {
      // Each new client would repeat the warnings.
      const said = new Set<string>();
      const warn = (message: string): void => {
        if (!said.has(message)) attachment.warn(message);
        said.add(message);
      };
      this.#attachment = { ...attachment, warn };
      return Promise.resolve();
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

  /** Closes the client. Never rejects, and does not wait for a server that hangs. */
  async close(): Promise<void> {
    const over = new AbortController();
    await Promise.race([this.#drop(this.#link), sleep(CLOSING_TIME, over.signal)]);
    over.abort();
  }

  async #call<Result>(signal: AbortSignal, call: (link: Link) => Promise<Result>): Promise<Result> {
    signal.throwIfAborted();
    if (this.#link?.isLost?.()) void this.#drop(this.#link);
    let link: Link | undefined;
    try {
      const opened = link = this.#link ??= this.#open();
      return await unlessAborted(signal, Promise.resolve(opened.ready).then(() => call(opened)));
    } catch (error) {
      void this.#drop(link);
      // Without a cause, because a driver's error can carry the command that sent the password.
      throw new Error(`${titleOf(this.#url)}: ${withoutPassword(failureOf(error), this.#url)}`);
    }
  }

  #open(): Link {
    const link = this.#connect(this.#url);
    const attachment = this.#attachment;
    const ready = Promise.resolve(link.ready).then(() => attachment && attachOf(link.witness)?.(attachment));
    return { ...link, ready };
  }

  async #drop(link: Link | undefined): Promise<void> {
    if (link !== this.#link) return;
    this.#link = undefined;
    try {
      await link?.close();
    } catch {
      // It has already ended.
    }
  }
}

function unlessAborted<Result>(signal: AbortSignal, work: Promise<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    work.then(resolve, reject).finally(onAbort(signal, () => reject(signal.reason)));
  });
}

/** A failure to reach a name with several addresses has no message of its own. */
function failureOf(error: unknown): string {
  const { message, errors } = Object(error);
  return message || errors?.[0]?.message || (codeOf(error) ?? String(error));
}
