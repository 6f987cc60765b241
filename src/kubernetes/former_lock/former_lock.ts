/**
 * Keeps members from leading beside the "old pods" during a rollout that migrates an application to this library. The
 * old pods elect their leader by a client-go lock, the "former lock". The members take that lock once it is free, and
 * hold it together under one holder name.
 *
 * A member's lease ends at most one `outage` after the sending of the last call that the witness answered. This wrapper
 * renews the lock before each call to the witness, and `outage` is limited to the time that an old pod waits after it
 * sees a renewal. So every member's lease ends before an old pod can take the lock. The lock is never released, because
 * a member cannot know that it is the last one.
 *
 * @module
 */

import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import { describe, WitnessError } from "../../base/errors.ts";
import { callOptionsOf } from "../../contracts/store_calls.ts";
import { endsWithin } from "../../base/waits.ts";
import type { Witness } from "../../contracts/witness.ts";
import { withKind } from "../../contracts/failure_kind.ts";
import type { ApiClient } from "../api_client.ts";
import type { LockChoice } from "./choice.ts";
import { gapStartIn, type Lock, LockObject, timeIn } from "./lock_object.ts";

/** The witness's Lease, and the lock that guards it. */
export interface FormerLockOptions {
  readonly name: string;
  readonly namespace: string;
  readonly formerLock: LockChoice;
  /**
   * Set on the helper thread that calls the witness while the application's thread is blocked. That thread may renew
   * the lock but must never take it, because it lacks the facts for that decision: whether its member is eligible,
   * which pods are silent, and which old pod the application's thread has seen holding the lock.
   */
  readonly onlyRenews?: boolean;
}

/** What this member last saw of an old pod that held the lock. */
interface OldHold {
  readonly holder: string;
  readonly seconds: number;
  /** The lock's fields as JSON, to detect a renewal. */
  readonly text: string;
  /** When this member first saw `text`, in monotonic ms. */
  readonly since: number;
  /** The lock's latest `renewTime`, in Unix ms by the old pod's clock. */
  readonly renewedAt: number | undefined;
}

const RENEWAL_ATTEMPTS = 4;
/**
 * The fraction of the lock's duration after which a renewal counts as hung, so that the next one no longer waits for
 * it.
 */
const HUNG_RENEWAL = 1 / 4;
/**
 * How long an old pod's lock must stay unchanged before the members take it, as a multiple of the lock's duration. One
 * duration is not enough: with `ReleaseOnCancel`, a client-go leader that is cut off from the API server tries to
 * release the lock before it stops its work. With the usual duration of 15 s, it can work for up to 22 s.
 */
const TAKEOVER_WAIT = 1.5;

/** A witness that answers only while the members hold the former lock. */
export class FormerLock implements Pick<Witness, "read" | "swap"> {
  readonly #witness: Witness;
  readonly #clock: Clock;
  readonly #lock: LockObject;
  readonly #witnessLease: LockObject;
  readonly #duration: number;
  readonly #onlyRenews: boolean;
  /** The `holderIdentity` that all members write into the lock. */
  readonly #members: string;
  /** The lock as of the latest renewal, or undefined if that failed. With it, the next renewal can skip its read. */
  #held: Lock | undefined;
  #old: OldHold | undefined;
  #hasRights = false;
  /**
   * Renewals are numbered from 1. These are the numbers of the latest that has begun and the latest that has succeeded.
   */
  readonly #renewals = { begun: 0, succeeded: 0 };
  /** Resolves when the renewal in progress has ended or hangs. */
  #renewing: Promise<unknown> | undefined;

  constructor(
    witness: Witness,
    client: Pick<ApiClient, "request">,
    { name, namespace, formerLock, onlyRenews = false }: FormerLockOptions,
    clock: Clock = SYSTEM_CLOCK,
  ) {
    this.#witness = witness;
    this.#clock = clock;
    this.#lock = new LockObject(client, formerLock.kind, formerLock.namespace ?? namespace, formerLock.name);
    this.#witnessLease = new LockObject(client, "lease", namespace, name);
    this.#duration = formerLock.duration;
    this.#onlyRenews = onlyRenews;
    this.#members = `democracy/${namespace}/${name}`;
  }

  async read(key: string, signal: AbortSignal): Promise<string | undefined> {
    await this.#hold(key, signal);
    return await this.#witness.read(key, signal);
  }

  async swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<boolean> {
    await this.#hold(key, signal);
    return await this.#witness.swap(key, expected, next, signal);
  }

  /**
   * Returns when the members took the lock from the old pods, in Unix ms, or 0 if they created it. Returns undefined
   * unless this member's latest renewal has succeeded.
   */
  heldSince(): number | undefined {
    return this.#held && (timeIn(this.#held, "acquireTime") ?? 0);
  }

  /** Returns when an old pod last renewed the lock before the members took it, in Unix ms, if that is known. */
  gapStart(): number | undefined {
    return this.#held && gapStartIn(this.#held);
  }

  /**
   * Resolves after a successful renewal that began during this call. Concurrent renewals would conflict, so calls that
   * arrive during a renewal wait for it to end, and then share the next one.
   */
  async #hold(key: string, signal: AbortSignal): Promise<void> {
    const renewals = this.#renewals;
    const earlier = renewals.begun;
    while (this.#renewing !== undefined) {
      await this.#renewing;
      if (renewals.succeeded > earlier) return;
    }
    signal.throwIfAborted();
    const number = ++renewals.begun;
    const renewal = this.#takeOrRenew(key, signal).then(() => {
      renewals.succeeded = Math.max(renewals.succeeded, number);
    }, (error) => {
      if (renewals.succeeded < number) this.#held = undefined;
      throw error;
    });
    this.#renewing = endsWithin(renewal.catch(() => {}), HUNG_RENEWAL * this.#duration, this.#clock)
      .then(() => this.#renewing = undefined);
    await renewal;
  }

  /** Resolves once any member has renewed the lock after this call began. */
  async #takeOrRenew(key: string, signal: AbortSignal): Promise<void> {
    if (this.#held !== undefined && await this.#renew(this.#held, signal)) return;
    let first: Lock | undefined;
    for (let attempt = 0; attempt < RENEWAL_ATTEMPTS; attempt++) {
      const held = this.#held;
      const lock = await this.#lock.read(signal);
      // Another renewal of this member ended during the read, so the holder that was read may be outdated. Read again.
      if (this.#held !== held && lock.holder !== this.#members) continue;
      first ??= lock;
      if (lock.holder !== this.#members) await this.#checkFree(lock, key, signal);
      else if (fieldsOf(lock) !== fieldsOf(first)) return this.#noteHeld(lock);
      if (await this.#renew(lock, signal)) return;
    }
    throw new Error(`Others changed ${this.#lock.title} during each of ${RENEWAL_ATTEMPTS} attempts to renew it`);
  }

  async #renew(before: Lock, signal: AbortSignal): Promise<boolean> {
    // Never shorten the duration that the members have written. Another member may be configured with a longer one, and
    // its lease relies on that.
    const shown = before.holder === this.#members ? before.seconds ?? 0 : 0;
    const seconds = Math.max(shown, Math.ceil(this.#duration / 1000));
    const isTakeover = before.holder !== this.#members && (before.record ?? this.#old) !== undefined;
    const oldRenewal = isTakeover ? timeIn(before, "renewTime") ?? this.#old?.renewedAt : undefined;
    const renewal = { holder: this.#members, seconds, at: this.#clock.wall(), isTakeover, oldRenewal };
    const lock = await this.#lock.renew(before, renewal, signal);
    if (lock !== undefined) this.#noteHeld(lock);
    return lock !== undefined;
  }

  #noteHeld(lock: Lock): void {
    this.#held = lock;
    this.#old = undefined;
  }

  /** Throws unless the members may take this version of the lock. */
  async #checkFree(lock: Lock, key: string, signal: AbortSignal): Promise<void> {
    const old = this.#observe(lock);
    await this.#checkRights(key, signal);
    const { title } = this.#lock;
    const user = callOptionsOf(signal)?.user;
    if (old !== undefined) this.#checkEnded(old, lock);
    if (this.#onlyRenews) throw new Error(`the main thread is blocked, and only it may take the former lock ${title}`);
    const isNew = old === undefined && lock.record === undefined && this.#held === undefined;
    if (isNew) this.#checkUnused(user?.silentPeers?.());
    // A new version of the application that is not eligible, for instance because its health check fails, could not
    // lead. It must leave the lock to the old pods.
    if (user?.mayLead?.() === false) {
      throw lockedOut(`${title}, which only an eligible member takes`);
    }
    // Warn before the write that creates the lock. If that write is stored but its answer is lost, the next attempt
    // finds an existing lock and would never warn.
    if (isNew) {
      user?.warn(
        `There is no former lock at ${title}, so the members create it. If old pods run, they hold another lock and have ` +
          "a leader of their own: correct the name, or write KIND/NAMESPACE/NAME if it is in another namespace. If none " +
          "runs, and no rollback will start one, remove the setting",
      );
    }
  }

  /**
   * Called when the lock does not exist. Throws if old pods may be running all the same, since the lock's name could be
   * wrong. `silent` has the listed pods at which no member answers, and is `null` while no pod is listed.
   */
  #checkUnused(silent: readonly string[] | null = []): void {
    if (silent?.length === 0) return;
    const pod = silent === null
      ? 'the Service lists no pod yet (DNS needs "publishNotReadyAddresses"), so one'
      : `the silent pod at ${silent[0]}`;
    throw new WitnessError(
      `There is no former lock at ${this.#lock.title}, and ${pod} may hold another. Correct the name, write ` +
        "KIND/NAMESPACE/NAME if it is in another namespace, or remove the setting",
    );
  }

  /** Throws unless an old pod's hold has been released or has expired. */
  #checkEnded(old: OldHold, lock: Lock): void {
    const { title } = this.#lock;
    if (this.#clock.now() - old.since >= TAKEOVER_WAIT * Math.max(this.#duration, old.seconds * 1000)) return;
    if (old.seconds < Math.floor(this.#duration / 1000)) {
      throw new WitnessError(
        `The old pods wait only ${old.seconds} s for the former lock ${title}, and not ${this.#duration / 1000} s. ` +
          `Write ":${old.seconds}s" after its name`,
      );
    }
    // A lock that exists without a holder was released, and is free. A deleted lock is not free: its holder may not
    // have noticed the deletion, and may still lead.
    if (lock.holder === "" && lock.record !== undefined) return;
    throw lockedOut(`${title}, which the old pod ${describe(old.holder)} holds`);
  }

  /**
   * Notes what the lock shows of an old pod, and returns the latest such observation. It is kept if the lock is
   * released or deleted. Returns undefined if no old pod has been seen since the members last held the lock.
   */
  #observe(lock: Lock): OldHold | undefined {
    const { holder, seconds = this.#duration / 1000 } = lock.holder === "" ? this.#old ?? lock : lock;
    if (holder === "") return undefined;
    const text = fieldsOf(lock);
    const renewedAt = timeIn(lock, "renewTime") ?? this.#old?.renewedAt;
    if (text !== this.#old?.text) this.#old = { holder, seconds, text, since: this.#clock.now(), renewedAt };
    return this.#old;
  }

  /**
   * Throws unless this pod may read and write both the witness's Lease and the lock. Without those permissions it could
   * never lead, so it must neither become ready nor take the lock from the old pods.
   */
  async #checkRights(key: string, signal: AbortSignal): Promise<void> {
    if (this.#hasRights) return;
    await this.#witness.read(key, signal);
    await this.#witnessLease.checkRights(signal);
    await this.#lock.checkRights(signal);
    this.#hasRights = true;
  }
}

/**
 * Returns the lock's fields as text, to detect a renewal. The resource version would not do, because it also changes
 * with the object's labels or addresses.
 */
function fieldsOf({ record }: Lock): string {
  return JSON.stringify(record ?? null);
}

/** Returns the error for a healthy member that only has to wait for the lock. `lock` names the lock and the reason. */
function lockedOut(lock: string): Error {
  return withKind(new Error(`This member waits for the former lock ${lock}`), "former-lock");
}
