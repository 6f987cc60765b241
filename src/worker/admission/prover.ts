/**
 * Proves to other members that this member uses the same store. When a member asks, the prover writes a fresh random
 * nonce to the store and sends the nonce to that member, which looks for it in its own store (see `gate.ts`).
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { remember } from "../../base/remembered.ts";
import type { Boot } from "../../core/message/message.ts";
import { drawNonceText, peersOf } from "../../core/step.ts";
import { hashOf } from "../../core/util/hash.ts";
import type { NonceResult } from "../../ipc/protocol.ts";
import type { AdmissionMessage } from "../../wire/admission.ts";
import { CallPace } from "./call_pace.ts";
import type { AdmissionLink } from "./link.ts";
import { TroubleLog } from "../../base/log/trouble.ts";

/**
 * How long a stored nonce is reused for everyone who asks, in multiples of the member's `timeout`. The store keeps a
 * limited number of nonces, so those of later newcomers displace it.
 */
const NONCE_SERVES = 10;
/** A warning is logged once this many writes of a nonce have failed in a row, unless the member has joined. */
const FAILED_NONCES = 3;
/** A write that has no answer after this many multiples of the member's `timeout` may be repeated. */
const WRITE_TIMEOUTS = 4;
/** How long a peer counts as waiting for a proof after it has asked, in multiples of the member's `timeout`. */
const WAITING_TIMEOUTS = 2;

/** One member's proofs. Times are monotonic ms. */
export class Prover {
  readonly #trouble: TroubleLog;
  readonly #link: AdmissionLink;
  /** Whether proofs are for the check in `start_check.ts`, and not for this member's own admission. */
  readonly #isAskedByStarters: boolean;
  #boot: Boot;
  #formerBoots: readonly Boot[] = [];
  /** The addresses of the members that have asked for a proof and wait for the nonce to be written. */
  readonly #askers = new Map<string, true>();
  /** For each process that has asked, the nonce that was in use at its first request. */
  readonly #staleNonces = new Map<Boot, string>();
  /** When each address last asked for a proof. */
  readonly #askedAt = new Map<string, number>();
  #nonce = "";
  /** Until when `#nonce`, the last nonce that was stored, is reused. */
  #servesUntil = -Infinity;
  readonly #writes = new CallPace();
  #failures = 0;
  /** The latest nonce that a peer has refused, because it did not find the nonce in its store. */
  #refused: string | undefined;
  /** Whether a peer refused the nonce that was stored before `#nonce`. */
  #wasRefusedBefore = false;

  constructor(link: AdmissionLink, isAskedByStarters: boolean) {
    this.#isAskedByStarters = isAskedByStarters;
    this.#link = link;
    this.#trouble = new TroubleLog(link.log, "admission");
    this.#boot = link.member.context.config.boot;
  }

  /**
   * Notes this member's new boot, the random process id that it replaces after a clock jump. A peer that has admitted
   * one of the former boots admits the new one without a nonce.
   */
  reboot(boot: Boot): void {
    this.#formerBoots = [...this.#formerBoots, this.#boot].slice(-LIMITS.formerBoots);
    this.#boot = boot;
    this.#servesUntil = -Infinity;
  }

  /**
   * Returns the addresses of the processes that keep asking for a proof, and are no peers yet. They seem silent, but
   * each request answers a datagram of this member, and so shows that UDP passes both ways.
   */
  waitingPeers(now: number): string[] {
    const { member } = this.#link;
    for (const [address, at] of this.#askedAt) {
      if (now - at >= WAITING_TIMEOUTS * member.context.config.timeout) this.#askedAt.delete(address);
    }
    if (this.#askedAt.size === 0) return [];
    const peers = new Set(peersOf(member).map(({ source }) => source));
    return [...this.#askedAt.keys()].filter((address) => !peers.has(address));
  }

  /** Answers a member that asks for a proof. */
  answer(address: string, from: Boot): void {
    const { member } = this.#link;
    const { config } = member.context;
    const now = this.#link.now();
    remember(this.#askedAt, LIMITS.waitingProcesses, address, now);
    // A member that checks its start may run on a copy that was made a moment ago, and has the last nonce.
    const stale = this.#staleNonces.get(from) ?? this.#nonce;
    remember(this.#staleNonces, LIMITS.waitingProcesses, from, stale);
    const isFresh = !this.#isAskedByStarters || stale !== this.#nonce;
    if (now < this.#servesUntil && isFresh) return this.#tell(address, "stored", this.#nonce);
    if (this.#formerBoots.length > 0) this.#tell(address, "unstored", "");
    remember(this.#askers, LIMITS.waitingProcesses, address, true);
    if (!this.#writes.begin(now, WRITE_TIMEOUTS * config.timeout)) return;
    // The nonce must not choose its key, because the seed of a memory network does not repeat the nonce.
    const words = [0, 1].map((index) => hashOf(`${index} ${config.seed} ${config.address} ${now}`));
    const seed = words.map((word) => word.toString(16).padStart(8, "0")).join("");
    this.#link.call({ action: "store", nonce: drawNonceText(member, now), sender: this.#boot, seed });
  }

  /**
   * Takes the outcome of a write, and tells the members that have asked. They hear of a failure too, because the store
   * may not support nonces at all. Their own read shows that, and they then admit this member without a proof.
   */
  takeResult({ nonce, outcome, error }: NonceResult): void {
    const isStored = outcome === "present";
    this.#failures = isStored ? 0 : this.#failures + 1;
    const now = this.#link.now();
    const { timeout } = this.#link.member.context.config;
    this.#writes.end(isStored ? now : now + timeout);
    if (isStored) {
      this.#wasRefusedBefore = this.#refused === this.#nonce;
      this.#nonce = nonce;
      this.#servesUntil = now + NONCE_SERVES * timeout;
      this.#trouble.recover(now, "This member has written its nonce, and can join its peers");
    } else if (this.#failures >= FAILED_NONCES && !this.#link.member.witness!.hasQuorum) {
      const text = `This member cannot join its peers before it has written a nonce to the witness: ${error}`;
      this.#trouble.fail(now, { text, fields: { reason: error } });
    }
    for (const address of this.#askers.keys()) this.#tell(address, isStored ? "stored" : "unstored", nonce);
    this.#askers.clear();
  }

  /**
   * Takes a peer's refusal, and returns whether to conclude that the peer uses another store. A single nonce may have
   * been deleted before the peer looked, so that takes two refused nonces in a row.
   */
  takeRefusal({ nonce }: AdmissionMessage): boolean {
    if (nonce === "" || nonce !== this.#nonce) return false;
    this.#refused = nonce;
    this.#servesUntil = -Infinity;
    return this.#wasRefusedBefore;
  }

  #tell(to: string, step: "stored" | "unstored", nonce: string): void {
    this.#link.send(to, { step, nonce, formerBoots: this.#formerBoots });
  }
}
