/**
 * Keeps the datagrams of a process from the core until it has shown that it uses the same store. A copy of the store
 * has the cluster's addresses and key, so its members would otherwise join.
 *
 * Two members talk only if both gates are open, because the handshake needs both directions. The copy's gate is open for
 * the voters in its record, and theirs stay shut.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { warnOnceTo } from "../../base/log/warning_limiter.ts";
import { remember } from "../../base/remembered.ts";
import type { Boot } from "../../core/message/message.ts";
import { isKnownProcess } from "../../core/step.ts";
import type { NonceResult } from "../../ipc/protocol.ts";
import type { AdmissionMessage } from "../../wire/admission.ts";
import type { Packet } from "../../wire/wire.ts";
import { CallPace } from "./call_pace.ts";
import type { AdmissionLink } from "./link.ts";

/** Timeouts for which a process is not asked again after its second miss, and at most. The first may be a lost nonce. */
const AFTER_MISSES = { first: 2, most: 120 };
const UNSUPPORTED =
  "The witness does not serve the keys CLUSTER-admission-0 to 63, so members on a copy of its store " +
  "can join this cluster. Let it read and swap those keys too";

/** A process that waits. Times are monotonic ms. */
interface Waiting {
  /** Where its datagrams come from, and where it receives. */
  source: string;
  address: string;
  /** Its latest packet, which passes once it is admitted. That saves it the wait for its next heartbeat. */
  packet: Packet | undefined;
  /** The nonce that is being looked for, and whether it has said that it stored that. */
  nonce: string;
  isStored: boolean;
  /** Whether the store has shown that it serves the nonces. One that was not stored is then not worth a read. */
  hasKey: boolean;
  /** How many of its stored nonces the store has lacked. */
  misses: number;
  asksFrom: number;
  readonly looks: CallPace;
}

/** One member's gate. */
export class AdmissionGate {
  readonly #link: AdmissionLink;
  readonly #pass: (packet: Packet, source: string) => void;
  /** It outlasts a peer's removal, because the store may be away when that peer returns. */
  readonly #admitted = new Map<Boot, true>();
  readonly #waiting = new Map<Boot, Waiting>();
  readonly #warnOnce: (text: string) => void;

  /** `pass` gets a packet that has had to wait. */
  constructor(link: AdmissionLink, pass: (packet: Packet, source: string) => void) {
    this.#link = link;
    this.#pass = pass;
    this.#warnOnce = warnOnceTo(link.log);
  }

  /** Whether a packet may go on. If not, its sender is asked for a proof. */
  admits(packet: Packet, source: string): boolean {
    const { from } = packet;
    if (this.#admitted.has(from)) return true;
    // The record, and the gossip of admitted peers, name only processes that some member has let in.
    if (isKnownProcess(this.#link.member, from)) {
      this.#admit(from);
      return true;
    }
    const now = this.#link.now();
    const waiting = this.#waiting.get(from) ??
      {
        source,
        address: source,
        packet: undefined,
        nonce: "",
        isStored: false,
        hasKey: false,
        misses: 0,
        asksFrom: now,
        looks: new CallPace(),
      };
    remember(this.#waiting, LIMITS.waitingProcesses, from, waiting);
    waiting.source = source;
    if ("status" in packet.payload) waiting.address = packet.payload.status.address;
    // Decoding reuses its objects.
    if (packet.payload.kind !== "data") waiting.packet = structuredClone(packet);
    if (now >= waiting.asksFrom) {
      waiting.asksFrom = now + this.#link.member.context.config.interval / 2;
      this.#link.send(waiting.address, { step: "ask", nonce: "", formerBoots: [] });
    }
    return false;
  }

  /** Takes a process's answer to `ask`. */
  takeProof(from: Boot, { step, nonce, formerBoots }: AdmissionMessage): void {
    const { member } = this.#link;
    const waiting = this.#waiting.get(from);
    if (waiting === undefined) return;
    if (formerBoots.some((boot) => this.#admitted.has(boot) || isKnownProcess(member, boot))) return this.#open(from);
    const now = this.#link.now();
    if (nonce === "" || (step === "unstored" && waiting.hasKey)) return;
    if (!waiting.looks.begin(now, member.context.config.timeout)) return;
    waiting.nonce = nonce;
    waiting.isStored = step === "stored";
    this.#link.call({ action: "find", nonce, sender: from });
  }

  /** Takes the store's answer. After a failure, the process's next packet is another try. */
  takeResult({ sender, nonce, outcome }: NonceResult): void {
    const waiting = this.#waiting.get(sender);
    if (waiting === undefined) return;
    if (outcome === "unsupported") this.#warnOnce(UNSUPPORTED);
    if (outcome === "present" || outcome === "unsupported") return this.#open(sender);
    const [now, { timeout }] = [this.#link.now(), this.#link.member.context.config];
    waiting.looks.end(Math.max(waiting.asksFrom, now + timeout));
    if (outcome !== "missing") return;
    waiting.hasKey = true;
    if (nonce !== waiting.nonce || !waiting.isStored) return;
    const timeouts = ++waiting.misses < 2
      ? 0
      : Math.min(AFTER_MISSES.first * 2 ** (waiting.misses - 2), AFTER_MISSES.most);
    waiting.asksFrom = now + timeouts * timeout;
    waiting.looks.end(waiting.asksFrom);
    this.#link.send(waiting.address, { step: "refuse", nonce, formerBoots: [] });
  }

  #open(boot: Boot): void {
    const { packet, source } = this.#waiting.get(boot)!;
    this.#admit(boot);
    if (packet !== undefined) this.#pass(packet, source);
  }

  #admit(boot: Boot): void {
    this.#waiting.delete(boot);
    remember(this.#admitted, LIMITS.admittedProcesses, boot, true);
  }
}
