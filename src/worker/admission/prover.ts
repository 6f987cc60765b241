/**
 * Shows other members that this one uses their store, by a fresh nonce that it writes there.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { remember } from "../../base/remembered.ts";
import type { Boot } from "../../core/message/message.ts";
import { drawNonceText } from "../../core/step.ts";
import type { NonceResult } from "../../ipc/protocol.ts";
import type { AdmissionMessage } from "../../wire/admission.ts";
import { CallPace } from "./call_pace.ts";
import type { AdmissionLink } from "./link.ts";
import { TroubleLog } from "../../base/log/trouble.ts";

/** Timeouts for which a stored nonce serves all who ask. Later newcomers push it out of the store. */
const NONCE_SERVES = 10;
/** Writes in a row that fail before it is worth a warning. */
const FAILED_NONCES = 3;
/** Timeouts after which a write that has not ended is taken for lost. */
const WRITE_TIMEOUTS = 4;

/** One member's proofs. Times are monotonic ms. */
export class Prover {
  readonly #trouble: TroubleLog;
  readonly #link: AdmissionLink;
  #boot: Boot;
  #formerBoots: readonly Boot[] = [];
  /** The addresses that wait for the write. */
  readonly #askers = new Map<string, true>();
  #nonce = "";
  #servesUntil = -Infinity;
  readonly #writes = new CallPace();
  #failures = 0;
  /** The latest nonce that was refused, and whether the one before it was too. */
  #refused: string | undefined;
  #wasRefusedBefore = false;

  constructor(link: AdmissionLink) {
    this.#link = link;
    this.#trouble = new TroubleLog(link.log, "admission");
    this.#boot = link.member.context.config.boot;
  }

  /** Notes a new boot. Whoever has admitted a former one admits it without the store. */
  reboot(boot: Boot): void {
    this.#formerBoots = [...this.#formerBoots, this.#boot].slice(-LIMITS.formerBoots);
    this.#boot = boot;
    this.#servesUntil = -Infinity;
  }

  /** Answers a member that asks for a proof. */
  answer(address: string): void {
    const { member } = this.#link;
    const now = this.#link.now();
    if (now < this.#servesUntil) return this.#tell(address, "stored", this.#nonce);
    if (this.#formerBoots.length > 0) this.#tell(address, "unstored", "");
    remember(this.#askers, LIMITS.waitingProcesses, address, true);
    if (!this.#writes.begin(now, WRITE_TIMEOUTS * member.context.config.timeout)) return;
    this.#link.call({ action: "store", nonce: drawNonceText(member, now), sender: this.#boot });
  }

  /** Takes the outcome of a write. Askers also hear of a failure, because their store may have no key for a nonce. */
  takeResult({ nonce, outcome, error }: NonceResult): void {
    const isStored = outcome === "present";
    this.#failures = isStored ? 0 : this.#failures + 1;
    const [now, { timeout }] = [this.#link.now(), this.#link.member.context.config];
    this.#writes.end(isStored ? now : now + timeout);
    if (isStored) {
      this.#wasRefusedBefore = this.#refused === this.#nonce;
      this.#nonce = nonce;
      this.#servesUntil = now + NONCE_SERVES * timeout;
      this.#trouble.recover(now, "This member has written its nonce, and can join its peers");
    } else if (this.#failures >= FAILED_NONCES) {
      const text = `This member cannot join its peers before it has written a nonce to the witness: ${error}`;
      this.#trouble.fail(now, { text, fields: { reason: error } });
    }
    for (const address of this.#askers.keys()) this.#tell(address, isStored ? "stored" : "unstored", nonce);
    this.#askers.clear();
  }

  /** Takes a refusal, and returns whether to believe it. One nonce may have been deleted, so that takes two in a row. */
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
