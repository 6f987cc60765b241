/**
 * The rule for signals. On one of its `signals`, a member closes. The process then ends as it would without the member,
 * except that the signal itself ends it only once the close is complete.
 *
 * From a signal's arrival until the members have closed, it is in one of two states:
 *
 * - It is `taken` if a listener of the application got it. The application then decides when the process ends, and the
 *   library's listeners leave once the members' work has ended.
 * - It is `fatal` if it would have ended the process: it came, or the program raised it, while the application had no
 *   listener. The library's listeners then keep the process alive, and raise the signal after the close.
 *
 * A taken signal can become fatal, as when a framework cleans up, removes its listener and raises the signal.
 *
 * @module
 */

import { setImmediate } from "node:timers";
import { soon } from "../../base/soon.ts";
import { DenoListeners } from "./deno_listeners.ts";
import { observeRaises } from "./raises.ts";
import { countOwnListeners, hasAnyListener, mayLeaveDuringWork, OurListeners } from "./signal_listeners.ts";
import { allReleased, emitSignal, holdProcess, isProcessOne, terminate } from "./termination.ts";

/** A launcher such as npm repeats Ctrl-C at once. One that comes this many ms later is the user's. */
const INSISTENCE = 1000;

/** A member, as far as its signals need it. */
export interface SignalUser {
  /** Whether the process may exit with the signal's code, instead of dying by the signal. */
  readonly mayExit: boolean;
  /** Begins to close. `isInsistent` means that a user has pressed Ctrl-C again, and no longer wants to wait. */
  close(name: NodeJS.Signals, isInsistent: boolean): void;
  /** Whether a close would have to wait for the application's work. */
  isWorking(): boolean;
  /** Called before the signal ends the process, if that may cut off a listener that only Deno knows of. */
  onUnseenListener(name: NodeJS.Signals): void;
}

/** One member's use of its signals. */
export interface Watch {
  /** The signals that have come, even if the close has yet to begin. */
  readonly received: ReadonlySet<NodeJS.Signals>;
  /** Reports that the member's work has ended. */
  noteWorkEnded(): void;
  /** Reports that the member has closed, or that nothing should wait for it any more. */
  stop(): void;
}

/** The time from a signal's arrival until the members that got it have closed. */
interface Shutdown {
  state: "taken" | "fatal";
  readonly since: number;
  /** The members that got the signal. They stay in this set after their close. */
  readonly users: Set<SignalUser>;
  /** Whether the next arrival is the program's own raise, which was judged when it was made. */
  expectsRaise: boolean;
  /** Resolves once the members of other threads have closed too. */
  readonly released: Promise<void>;
  readonly stopObservingRaises: () => void;
}

const watches = new Map<string, SignalWatch>();

/** Closes the member on any of these signals. */
export function closeOn(signals: readonly NodeJS.Signals[], user: SignalUser): Watch {
  const received = new Set<NodeJS.Signals>();
  for (const name of signals) (watches.get(name) ?? new SignalWatch(name)).add(user, received);
  return {
    received,
    noteWorkEnded: () => signals.forEach((name) => watches.get(name)?.reviewListeners()),
    stop: () => signals.forEach((name) => watches.get(name)?.delete(user)),
  };
}

/** A program may answer one signal by raising another, which a member may watch too. */
function observeAllRaises(): () => void {
  return observeRaises((name) => watches.get(name)?.noteRaise());
}

/** What all members share of one signal. It is in `watches` for as long as it has a member. */
class SignalWatch {
  readonly #name: NodeJS.Signals;
  /** The members that have yet to close, each with its `received`. */
  readonly #users = new Map<SignalUser, Set<NodeJS.Signals>>();
  readonly #listeners: OurListeners;
  readonly #denoListeners: DenoListeners;
  readonly #releaseProcess: () => void;
  #shutdown: Shutdown | undefined;
  /** The close that the latest arrival has yet to begin. */
  #dueClose: "usual" | "insistent" | undefined;
  /** Whether the application has removed a listener in the current task, which Deno does before it calls one of `once`. */
  #hasJustRemoved = false;
  /** Whether several of the application's listeners get the signal in the current task. */
  #isShared = false;

  constructor(name: NodeJS.Signals) {
    this.#name = name;
    this.#denoListeners = new DenoListeners(name, () => this.#noteRemoval());
    this.#listeners = new OurListeners(name, {
      onArrival: () => this.#noteArrival(),
      onTurn: () => this.#closeUsers(),
      onRemoval: () => this.#noteRemoval(),
    });
    this.#listeners.add();
    this.#releaseProcess = holdProcess(name);
    watches.set(name, this);
  }

  add(user: SignalUser, received: Set<NodeJS.Signals>): void {
    this.#users.set(user, received);
  }

  /** Forgets a member. The shutdown ends with the last member that got the signal. */
  delete(user: SignalUser): void {
    if (!this.#users.delete(user)) return;
    const shutdown = this.#shutdown;
    if (shutdown !== undefined && ![...shutdown.users].some((each) => this.#users.has(each))) this.#finish(shutdown);
    if (this.#users.size === 0) this.#close();
  }

  /**
   * Takes the program's raise of the signal, just before it is sent. A raise that the application's own listener will
   * get does not give the signal up: the runtime drops it if that listener is one of `once` and runs first.
   */
  noteRaise(): void {
    // Without members, pid 1 survives its own raise, and so another listener of this signal gets to finish.
    const isSurvived = this.#countListeners() > 0 || (this.#isShared && isProcessOne());
    const shutdown = this.#begin(isSurvived ? "taken" : "fatal");
    if (shutdown.state === "fatal") this.#listeners.add();
    // In Deno, the signal that the raising listener has got may still be on its way to this library's.
    soon(() => shutdown.expectsRaise = true);
  }

  /**
   * Leaves a taken signal to the application once the work has ended, because its listener may end the process only if
   * no other is left. Until then, a repeated signal must not end the process, and Ctrl-C again must end the wait.
   */
  reviewListeners(): void {
    if (this.#shutdown === undefined) return;
    if (this.#shutdown.state === "taken" && !this.#isWorking()) this.#listeners.remove();
    else this.#listeners.add();
  }

  #noteArrival(): void {
    const [name, earlier] = [this.#name, this.#shutdown];
    const isRaise = earlier?.expectsRaise === true;
    const listeners = this.#countListeners() + Number(this.#hasJustRemoved);
    const shutdown = this.#begin(isRaise || listeners > 0 ? "taken" : "fatal");
    shutdown.expectsRaise = false;
    if (name === "SIGINT" && !isRaise && performance.now() - shutdown.since >= INSISTENCE) this.#dueClose = "insistent";
    this.#isShared = listeners > 1;
    soon(() => this.#isShared = false);
    // The application's listeners run next, and may count the others.
    if (shutdown.state === "taken" && (!this.#isWorking() || mayLeaveDuringWork(name))) this.#listeners.remove();
  }

  /** Opens a shutdown or adds to it, and sees to it that the members close. A fatal signal stays fatal. */
  #begin(state: Shutdown["state"]): Shutdown {
    const shutdown = this.#shutdown ??= {
      state,
      since: performance.now(),
      users: new Set(),
      expectsRaise: false,
      // A thread that begins to listen later has missed this signal, and would never let go.
      released: allReleased(this.#name),
      stopObservingRaises: observeAllRaises(),
    };
    if (state === "fatal") shutdown.state = state;
    for (const [user, received] of this.#users) {
      shutdown.users.add(user);
      received.add(this.#name);
    }
    this.#dueClose ??= "usual";
    // The listener that closes the members in its turn may have been removed by then.
    soon(() => {
      this.#closeUsers();
      this.reviewListeners();
    });
    return shutdown;
  }

  #closeUsers(): void {
    const due = this.#dueClose;
    if (due === undefined) return;
    this.#dueClose = undefined;
    for (const user of [...this.#users.keys()]) user.close(this.#name, due === "insistent");
  }

  /** In Deno, an earlier listener gets the signal first. It is gone by this library's turn, and may have raised the signal. */
  #noteRemoval(): void {
    if (this.#hasJustRemoved) return;
    this.#hasJustRemoved = true;
    const stopObserving = observeAllRaises();
    soon(() => {
      this.#hasJustRemoved = false;
      stopObserving();
    });
  }

  #countListeners(): number {
    return countOwnListeners(this.#name) + this.#denoListeners.count();
  }

  #isWorking(): boolean {
    return [...this.#users.keys()].some((user) => user.isWorking());
  }

  #finish(shutdown: Shutdown): void {
    this.#shutdown = undefined;
    shutdown.stopObservingRaises();
    // A member that was made since the signal waits for the next one.
    if (this.#users.size > 0) this.#listeners.add();
    // The code that awaits the close runs first.
    if (shutdown.state === "fatal") setImmediate(() => this.#endProcess(shutdown));
    else if (this.#denoListeners.count() > 0) setImmediate(() => this.#runExitHooks());
  }

  /** signal-exit cannot see Deno's listeners. Only this library's have kept it from running its hooks, which end children. */
  #runExitHooks(): void {
    if (!hasAnyListener(this.#name)) emitSignal(this.#name);
  }

  #endProcess({ users, released }: Shutdown): void {
    const name = this.#name;
    // The application has begun to listen since the signal, as when that came during its start.
    if (countOwnListeners(name) > 0) return emitSignal(name);
    // Without members, the process would have ended by now. So a member that was made since must not keep it alive.
    const late = watches.get(name);
    if (late !== undefined) late.#close();
    // Another copy of this library is still closing, and ends the process after that.
    if (hasAnyListener(name)) return;
    const uncounted = this.#denoListeners.findUncounted();
    if (uncounted === "present") return;
    if (uncounted === "unknown") [...users][0]?.onUnseenListener(name);
    void released.then(() => terminate(name, [...users].some(({ mayExit }) => mayExit)));
  }

  #close(): void {
    watches.delete(this.#name);
    this.#listeners.close();
    this.#denoListeners.close();
    this.#releaseProcess();
  }
}
