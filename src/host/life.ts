/**
 * The life of a member on the application's thread: its phases, what moves it between them, and what each allows.
 *
 * ```text
 *             bound             close()              signals have           work has            loop has
 *                                                    aborted                ended               left
 *   joining --------> running ----------> aborting ------------> finishing ---------> leaving ---------> closed
 *                        |                                                               ^                  ^
 *                        | loop dies                                             close() |          close() |
 *                        +----------> failing -------------------------------------------+                  |
 *                                        |                                                                  |
 *                                        +---- its last events are out ----> failed ------------------------+
 * ```
 *
 * A member that is joining closes and fails like one that is running. If the loop dies during a close, the member is
 * leaving while its last events go out, and then closed, although `close()` has yet to resolve.
 *
 * | Phase           | The member                            | `over`  | Enter an election | Send, subscribe, update |
 * | --------------- | ------------------------------------- | ------- | ----------------- | ----------------------- |
 * | joining         | binds its socket                      |         | yes               | yes                     |
 * | running         | takes part                            |         | yes               | yes                     |
 * | aborting        | calls its work's abort listeners      |         | ClosedError       | yes                     |
 * | finishing       | keeps the leads whose work still runs |         | ClosedError       | yes                     |
 * | leaving         | may stay to vote, then tells peers    | aborted | ClosedError       | yes                     |
 * | closed          | holds nothing                         | aborted | ClosedError       | ClosedError             |
 * | failing, failed | has lost its loop                     | aborted | the loop's error  | the loop's error        |
 *
 * So `over` aborts in the middle of a close: once the work has ended, and before `close()` resolves.
 *
 * Sends and updates do not throw until the member is closed, even once they can no longer reach anybody. A signal can
 * begin a close at any moment, and the application's handlers and clean-up run during it. An error thrown into those
 * would end the process.
 *
 * @module
 */

import { type CloseCause, type ClosedError, closedError } from "../base/errors.ts";
import { WatchedPromise } from "../base/watched_promise.ts";

/** Where a member is in its life. */
export type Phase = "joining" | "running" | "aborting" | "finishing" | "leaving" | "closed" | "failing" | "failed";

type Step = "bind" | "close" | "aborted" | "worked" | "die" | "end";

/** The phase that each step leads to. A step leaves all other phases as they are. */
const NEXT: Readonly<Record<Step, Partial<Record<Phase, Phase>>>> = {
  bind: { joining: "running" },
  close: { joining: "aborting", running: "aborting", failing: "leaving", failed: "closed" },
  aborted: { aborting: "finishing" },
  worked: { finishing: "leaving" },
  die: { joining: "failing", running: "failing", aborting: "leaving", finishing: "leaving" },
  end: { leaving: "closed", failing: "failed" },
};

/** The member's actions in a close, in the order in which they are called. */
export interface CloseActions {
  /** Aborts all work. If some has not ended yet, returns a promise for its end. `error` is for calls of `lead`. */
  abortWork(error: () => ClosedError): Promise<void> | undefined;
  /** Is told that the work has been aborted, and gets the result of `abortWork`. */
  onAborted(ended: Promise<void> | undefined): void;
  /** Has the loop leave the cluster. A later call that is not graceful ends its wait for the peers. */
  leave(isGraceful: boolean): Promise<void>;
  /** Ends the leads, forgets the peers, lets the callers of pending requests go on, and awaits `resigned`'s handlers. */
  clear(): Promise<void>;
  /** Frees what the member holds in its process. A failure ends with this too. */
  release(): void;
}

/** How a member is asked to close. */
export interface CloseRequest {
  /** Whether the member stays until its peers no longer need its vote. */
  readonly graceful: boolean;
  /** The signal that has begun the close. Undefined if the application has called `close()`. */
  readonly cause?: CloseCause;
}

/** A member's phase, and the order of its close. */
export class Life {
  /** Resolves when the socket is bound. Rejects if the member closes or fails before that. */
  readonly ready: WatchedPromise<void>;
  readonly #id: string;
  readonly #actions: CloseActions;
  readonly #over = new AbortController();
  #phase: Phase = "joining";
  /** The first request to close. `graceful` turns false if any later request says so, and a signal adds its cause. */
  #close: { readonly done: Promise<void>; cause?: CloseCause; graceful: boolean } | undefined;
  #settle: { resolve(): void; reject(error: Error): void } = { resolve: () => {}, reject: () => {} };

  constructor(id: string, actions: CloseActions) {
    this.#id = id;
    this.#actions = actions;
    this.ready = new WatchedPromise((resolve, reject) => this.#settle = { resolve, reject });
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** Aborts with a reason once a close has stopped waiting for the work, or the loop has died. */
  get over(): AbortSignal {
    return this.#over.signal;
  }

  /** Whether the member has neither begun to close nor failed. */
  get isOpen(): boolean {
    return this.#phase === "joining" || this.#phase === "running";
  }

  /** Whether a close has begun and not finished. */
  get isClosing(): boolean {
    return this.#phase === "aborting" || this.#phase === "finishing" || this.#phase === "leaving";
  }

  /** Whether a close has begun, finished or not. */
  get hasCloseBegun(): boolean {
    return this.isClosing || this.#phase === "closed";
  }

  /** Throws unless the member may enter an election. The error names `action`. */
  refuseUnlessOpen(action: string): void {
    if (this.hasCloseBegun) throw closedError(action, this.#id, this.#close?.cause);
    this.over.throwIfAborted();
  }

  /** Throws unless the member may send, subscribe or update. The error names `action`. */
  refuseIfEnded(action: string): void {
    if (!this.isClosing) this.refuseUnlessOpen(action);
  }

  /** Notes that the socket is bound. */
  begin(): void {
    this.#take("bind");
    this.#settle.resolve();
  }

  /** Begins to close, or returns the close that is under way. */
  close({ graceful, cause }: CloseRequest): Promise<void> {
    if (this.#close !== undefined) {
      this.#close.graceful &&= graceful;
      this.#close.cause ??= cause;
      // If the work has ended, the member may be staying only to vote for its peers, and this makes it leave at once.
      // Work that is still ending is not cut short.
      if (!graceful && this.over.aborted) void this.leave();
      return this.#close.done;
    }
    // The promise must exist before the work is aborted, because an abort listener may call `close()` again.
    const { promise: done, resolve: begin } = Promise.withResolvers<void>();
    this.#close = { done, cause, graceful };
    // A string names a signal to the process, such as SIGTERM. With that cause, `closedError` advises a drain,
    // which is meant for an application that calls the member after the close. Calls that were already waiting, such
    // as `lead()`, end in every ordinary shutdown, so their error leaves the cause and the advice out.
    begin(this.#run(typeof cause === "string" ? undefined : cause));
    return done;
  }

  /** Leaves the cluster now. An exit calls this after `close`, because it cannot wait for the work. */
  leave(): Promise<void> {
    return this.#actions.leave(this.#close?.graceful ?? true);
  }

  /** Notes that the loop has died. `clear` ends the leads and forgets the peers, which emits the last events. */
  fail(error: Error, clear: () => void): void {
    this.#settle.reject(error);
    this.#take("die");
    this.#over.abort(error);
    clear();
    this.#end();
  }

  async #run(cause: AbortSignal | undefined): Promise<void> {
    const wasJoining = this.#phase === "joining";
    // Errors are created only when needed, because capturing a stack trace would delay the hand-over.
    const refusal = (action: string = "lead"): ClosedError => closedError(action, this.#id, cause);
    this.#take("close");
    const ended = this.#actions.abortWork(refusal);
    this.#take("aborted");
    if (wasJoining) this.#settle.reject(refusal("join"));
    this.#actions.onAborted(ended);
    if (ended !== undefined) await ended;
    const left = this.leave();
    this.#take("worked");
    this.#over.abort(refusal());
    await left;
    await this.#actions.clear();
    this.#end();
  }

  #end(): void {
    this.#take("end");
    this.#actions.release();
  }

  #take(step: Step): void {
    this.#phase = NEXT[step][this.#phase] ?? this.#phase;
  }
}
