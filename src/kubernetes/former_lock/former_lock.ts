/**
 * Holds the lock of the pods that a rollout replaces, in the name of all members.
 *
 * A lease ends within one `outage` of the sending of a call that the witness has answered. Here, each such call first
 * renews the lock, and `outage` is at most the time that an old pod waits after it sees a renewal. So every lease lies
 * within the members' hold. Nobody releases the lock, because a member cannot know that it is the last.
 *
 * @module
 */

import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import { describe, WitnessError } from "../../base/errors.ts";
import { callOptionsOf } from "../../base/store_calls.ts";
import { endsWithin } from "../../base/waits.ts";
import type { Witness } from "../../host/witness.ts";
import { withKind } from "../../base/failure_kind.ts";
import type { ApiClient } from "../api_client.ts";
import type { LockChoice } from "./choice.ts";
import { gapStartIn, type Lock, LockObject, timeIn } from "./lock_object.ts";

/** The witness's Lease, and the lock that guards it. */
export interface FormerLockOptions {
  readonly name: string;
  readonly namespace: string;
  readonly formerLock: LockChoice;
  /**
   * Set on the witness's thread, which must never take the lock. It knows neither whether its member is eligible, nor which
   * pods are silent, nor which old pod the application's thread has seen in the lock.
   */
  readonly onlyRenews?: boolean;
}

/** What a member has seen of an old pod's hold. */
interface OldHold {
  readonly holder: string;
  readonly seconds: number;
  /** The lock's latest fields, and when they were first seen, in monotonic ms. */
  readonly text: string;
  readonly since: number;
  /** Its latest `renewTime`, in Unix ms by the old pod's clock. */
  readonly renewedAt: number | undefined;
}

const RENEWAL_ATTEMPTS = 4;
/** The part of the duration after which a renewal counts as hung, and the next one begins beside it. */
const HUNG_RENEWAL = 1 / 4;
/**
 * The durations for which a lock must stand unchanged. With `ReleaseOnCancel`, a client-go that is cut off tries to release
 * before it stops its work. At its usual settings, that takes up to 22 s of a duration of 15.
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
  /** The holder that stands for all members. */
  readonly #members: string;
  /** The result of the latest renewal, unless that has failed. It saves the next one a read. */
  #held: Lock | undefined;
  #old: OldHold | undefined;
  #hasRights = false;
  /** The number of renewals begun, and that of the latest which has succeeded. */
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

  /** See `FormerLockTraits`. */
  heldSince(): number | undefined {
    return this.#held && (timeIn(this.#held, "acquireTime") ?? 0);
  }

  /** See `FormerLockTraits`. */
  gapStart(): number | undefined {
    return this.#held && gapStartIn(this.#held);
  }

  /** Renewals would conflict with each other, so the calls that come during one share the next. */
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
      // A later renewal has overtaken this answer.
      if (this.#held !== held && lock.holder !== this.#members) continue;
      first ??= lock;
      if (lock.holder !== this.#members) await this.#checkFree(lock, key, signal);
      else if (fieldsOf(lock) !== fieldsOf(first)) return this.#noteHeld(lock);
      if (await this.#renew(lock, signal)) return;
    }
    throw new Error(`Others changed ${this.#lock.title} during each of ${RENEWAL_ATTEMPTS} attempts to renew it`);
  }

  async #renew(before: Lock, signal: AbortSignal): Promise<boolean> {
    // Another member may count on a longer duration.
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
    const [{ title }, user] = [this.#lock, callOptionsOf(signal)?.user];
    if (old !== undefined) this.#checkEnded(old, lock);
    if (this.#onlyRenews) throw new Error(`the main thread is blocked, and only it may take the former lock ${title}`);
    const isNew = old === undefined && lock.record === undefined && this.#held === undefined;
    if (isNew) this.#checkUnused(user?.silentPeers?.());
    // A release whose check fails must leave the lock to the old pods.
    if (user?.mayLead?.() === false) {
      throw lockedOut(`${title}, which only an eligible member takes`);
    }
    // This comes before the write, which may be stored without an answer.
    if (isNew) {
      user?.warn(
        `There is no former lock at ${title}, so the members create it. If old pods run, they hold another lock and have ` +
          "a leader of their own: correct the name, or write KIND/NAMESPACE/NAME if it is in another namespace. If none " +
          "runs, and no rollback will start one, remove the setting",
      );
    }
  }

  /** Throws if a lock may be missing only because its name is wrong. */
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
    // The holder of a deleted lock does not know of that yet.
    if (lock.holder === "" && lock.record !== undefined) return;
    throw lockedOut(`${title}, which the old pod ${describe(old.holder)} holds`);
  }

  /** Returns the latest hold of an old pod, unless the members have held the lock since. */
  #observe(lock: Lock): OldHold | undefined {
    const { holder, seconds = this.#duration / 1000 } = lock.holder === "" ? this.#old ?? lock : lock;
    if (holder === "") return undefined;
    const text = fieldsOf(lock);
    const renewedAt = timeIn(lock, "renewTime") ?? this.#old?.renewedAt;
    if (text !== this.#old?.text) this.#old = { holder, seconds, text, since: this.#clock.now(), renewedAt };
    return this.#old;
  }

  /** A member that could never lead must neither be ready, nor take the lock from the old pods. */
  async #checkRights(key: string, signal: AbortSignal): Promise<void> {
    if (this.#hasRights) return;
    await this.#witness.read(key, signal);
    await this.#witnessLease.checkRights(signal);
    await this.#lock.checkRights(signal);
    this.#hasRights = true;
  }
}

/** Unlike the resource version, this stays the same when a label or an address changes. */
function fieldsOf({ record }: Lock): string {
  return JSON.stringify(record ?? null);
}

/** Returns the error of a member that is healthy, and only has to wait. `lock` names the lock and the reason. */
function lockedOut(lock: string): Error {
  return withKind(new Error(`This member waits for the former lock ${lock}`), "former-lock");
}
