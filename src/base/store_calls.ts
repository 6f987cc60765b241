/**
 * Calls to the application's store, for the witness and for jobs: their deadline, and the checks of their replies.
 *
 * @module
 */

import { onAbort } from "./abort.ts";
import { type Clock, SYSTEM_CLOCK } from "./clock.ts";
import { describe } from "./errors.ts";
import { LIMITS } from "./limits.ts";
import { unlessAborted } from "./waits.ts";
import { messagesIn } from "./error_code.ts";
import { untraced } from "./tracing.ts";
import { withoutPasswords } from "./passwords.ts";

/** The first field of the witness's record, which tells it from the other texts in a store. */
export const WITNESS_FIELD = "democracy-witness";

/** A `Witness` as the application wrote it, so its replies may be anything. */
interface UncheckedStore {
  read(key: string, signal: AbortSignal): Promise<unknown>;
  swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<unknown>;
}

/** The two calls of a store, with their replies checked. */
export interface CheckedStore {
  read(key: string): Promise<string | undefined>;
  swap(key: string, expected: string | undefined, next: string): Promise<boolean>;
}

/** A member, as a store sees it. */
export interface StoreUser {
  /** The key of the voters' record, if the store is known to hold it. */
  readonly key?: string;
  /** The longest lease that this member can have, in ms. */
  readonly timeout: number;
  /** Aborts once the member has closed or failed. It will never vote again by then, and has no lease. */
  readonly signal: AbortSignal;
  warn(message: string): void;
  /** Told now and then why the store refuses the login or a right. */
  onDenial?(reason: string): void;
  /** Returns the listed addresses at which no member answers, or `null` while discovery lists nobody. */
  silentPeers?(): readonly string[] | null;
  /** Whether it is eligible, and listed. */
  mayLead?(): boolean;
}

/** What a call is for, the most urgent first. A newcomer's admission counts as a lease. */
export type Priority = "voters" | "lease" | "job" | "history";

/** What ends a call early, and how urgent it is. */
export interface CallLimits {
  readonly clock: Pick<Clock, "after">;
  /** The member's `timeout`, in ms. The deadline is never shorter. */
  readonly timeout: number;
  readonly signal: AbortSignal;
  readonly priority: Priority;
  readonly user?: StoreUser;
  /** Called when the call leaves the queue of one of this package's stores. */
  readonly onSent?: () => void;
}

/**
 * What this package's stores learn of a call. {@linkcode callStore} puts it on the signal, which also passes an
 * application's wrapper.
 */
export interface CallOptions extends Pick<CallLimits, "priority" | "user" | "onSent"> {
  /** Leaves the deadline to the store, which can tell its queue from silence. Returns the way to start it anew. */
  suspendDeadline?(): () => void;
}

/**
 * A store with the trait `hasOwnDeadline`. It ends each call and gives valid replies, so it needs no {@linkcode callStore},
 * and many calls can share one signal. The options then come as the last argument.
 */
export interface QueuedStore {
  read(key: string, signal: AbortSignal, options?: CallOptions): Promise<string | undefined>;
  swap(
    key: string,
    expected: string | undefined,
    next: string,
    signal: AbortSignal,
    options?: CallOptions,
  ): Promise<boolean>;
}

const CALL_OPTIONS = Symbol.for("@polis/democracy/call-terms");
/** The last ms of a deadline have a timer of their own, so that an answer is still read after a blocked thread. */
const LAST_WAIT = 1000;

/** Returns the options of the call that has this signal, if {@linkcode callStore} has made it. */
export function callOptionsOf(signal: AbortSignal): CallOptions | undefined {
  return Reflect.get(signal, CALL_OPTIONS);
}

/** Gives options to the signal of a request that serves several calls. Each of those keeps its own deadline. */
export function shareCallOptions(signal: AbortSignal, calls: readonly AbortSignal[]): void {
  const options = calls.flatMap((each) => callOptionsOf(each) ?? []);
  const shared: CallOptions = {
    priority: options.some(({ priority }) => priority === "lease" || priority === "voters") ? "lease" : "job",
    user: options.find(({ user }) => user !== undefined)?.user,
  };
  Reflect.set(signal, CALL_OPTIONS, shared);
}

/** Returns the error for a silent store. Stores tell an abort from their own failures by its name. */
export function noAnswer(ms: number): Error {
  return new DOMException(`no answer within ${ms} ms`, "AbortError");
}

/** Gives `use` one deadline for all its calls. Rejects then, or when the signal aborts, even if the store ignores that. */
export async function callStore<Result>(
  store: UncheckedStore,
  { clock, timeout, signal, priority, user, onSent }: CallLimits,
  use: (store: CheckedStore) => Promise<Result>,
): Promise<Result> {
  signal.throwIfAborted();
  const controller = new AbortController();
  const ms = Math.max(LIMITS.storeCallTimeout, timeout);
  let [cancel, suspensions] = [(): void => {}, 1];
  const resume = (): void => {
    if (--suspensions > 0) return;
    cancel = clock.after(ms - LAST_WAIT, () => cancel = clock.after(LAST_WAIT, () => controller.abort(noAnswer(ms))));
  };
  const suspendDeadline = (): () => void => {
    suspensions++;
    cancel();
    return resume;
  };
  Reflect.set(controller.signal, CALL_OPTIONS, { priority, user, onSent, suspendDeadline } satisfies CallOptions);
  const callOff = onAbort(signal, () => {
    suspendDeadline();
    controller.abort(signal.reason);
  });
  try {
    return await untraced(() => {
      const result = use(checked(store, controller.signal));
      resume();
      return unlessAborted(result, controller.signal);
    });
  } finally {
    suspendDeadline();
    callOff();
    // Node 20 frees a signal only in a full collection, and with it all that it refers to.
    Reflect.set(controller.signal, CALL_OPTIONS, undefined);
  }
}

/** Reads the text of a cluster's voters without a member, under the deadline of {@linkcode callStore}. */
export function readVotersText(store: UncheckedStore, cluster: string): Promise<string | undefined> {
  const { signal } = new AbortController();
  return callStore(store, { clock: SYSTEM_CLOCK, timeout: 0, signal, priority: "voters" }, ({ read }) => read(cluster));
}

/** No call begins after the signal has aborted. */
function checked(store: UncheckedStore, signal: AbortSignal): CheckedStore {
  return {
    async read(key) {
      signal.throwIfAborted();
      // Most clients say `null` for a missing value.
      const text = await store.read(key, signal) ?? undefined;
      if (text === undefined || typeof text === "string") return text;
      throw new TypeError(`its read() must return a string or undefined, got ${describe(text)}`);
    },
    async swap(key, expected, next) {
      signal.throwIfAborted();
      const isStored = await store.swap(key, expected, next, signal);
      if (typeof isStored === "boolean") return isStored;
      throw new TypeError(`its swap() must return true or false, got ${describe(isStored)}`);
    },
  };
}

/** Describes why a call failed. Some errors of sockets have a code and no message. */
export function describeFailure(error: unknown): string {
  const { message, code } = Object(error);
  if (typeof message !== "string" || message === "") return describe(code ?? error);
  // Our stores give the cause after a colon, in better words than the driver's.
  return message.includes(": ") ? message : messagesIn(error).map(withoutPasswords).join(": ");
}
