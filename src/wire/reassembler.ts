/**
 * Reassembles messages from their fragments.
 *
 * @module
 */

import type { Boot } from "../core/message/message.ts";
import { BOUNDS, LIMITS } from "../base/limits.ts";
import { chunkOf, type CustomMessage, type DataFragment, split } from "./fragments.ts";

/** Why a fragment was ignored. */
export type FragmentDrop =
  /** The fragment, or its whole message, was already received. */
  | "duplicate-fragment"
  /** The fragment conflicts with an earlier fragment of its message, or has the wrong length. */
  | "inconsistent-fragment"
  /** The reassembled message has no valid name. */
  | "malformed-message";

/** The result of adding a fragment: a complete message, nothing yet, or a drop reason. */
export type Reassembled =
  | { readonly kind: "complete"; readonly message: CustomMessage }
  | { readonly kind: "incomplete" }
  | { readonly kind: "dropped"; readonly reason: FragmentDrop };

/** The most senders to track: as many members as a process can know, from its configuration and from the network. */
const MAX_SENDERS = BOUNDS.maxConfiguredPeers + LIMITS.strangers;

/** A message of which some fragments have arrived. */
interface Assembly {
  readonly channel: boolean;
  readonly count: number;
  /** When the first fragment arrived, in monotonic ms. */
  readonly since: number;
  readonly bytes: Uint8Array;
  /** One byte for each fragment, set to 1 once that fragment has arrived. */
  readonly arrived: Uint8Array;
  missing: number;
}

interface Sender {
  /** The sender's incomplete messages by their numbers, the oldest first. */
  readonly assemblies: Map<number, Assembly>;
  /** The numbers of the sender's latest complete messages, by which a duplicate fragment is recognized. */
  readonly completed: Set<number>;
  bytes: number;
  /** When the sender's last fragment arrived, in monotonic ms. */
  heard: number;
}

const INCOMPLETE: Reassembled = { kind: "incomplete" };

/**
 * Collects fragments by sender, until their message is complete. A message with a missing fragment is discarded once it
 * is `LIMITS.reassemblyAge` old. A sender that reaches its own limit loses its oldest message. When the limit for all
 * senders is reached, the sender that was heard least recently loses everything.
 *
 * Pass only fragments from known members. Otherwise any process could push the members' messages out.
 */
export class Reassembler {
  /** The senders by their boot, the random id of a process. The sender that was heard least recently comes first. */
  readonly #senders = new Map<Boot, Sender>();
  #bytes = 0;
  /** When `expire` last ran, in monotonic ms. */
  #expired = Number.NEGATIVE_INFINITY;

  /** Number of tracked senders. */
  get senders(): number {
    return this.#senders.size;
  }

  /** Bytes held for messages that are not complete. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Adds a fragment at `now`, in monotonic ms. The message, when complete, is a copy. */
  add(from: Boot, fragment: DataFragment, now: number): Reassembled {
    if (now - this.#expired >= LIMITS.reassemblyAge) this.expire(now);
    const chunk = chunkOf(fragment.index, fragment.count, fragment.total);
    if (chunk?.length !== fragment.payload.length) return dropped("inconsistent-fragment");
    const sender = this.#senderOf(from, now);
    if (sender.completed.has(fragment.message)) return dropped("duplicate-fragment");
    const assembly = sender.assemblies.get(fragment.message) ?? this.#start(sender, fragment, now);
    if (!isPartOf(fragment, assembly)) return dropped("inconsistent-fragment");
    if (assembly.arrived[fragment.index] === 1) return dropped("duplicate-fragment");
    assembly.arrived[fragment.index] = 1;
    assembly.bytes.set(fragment.payload, chunk.start);
    assembly.missing--;
    if (assembly.missing > 0) return INCOMPLETE;
    this.#drop(sender, fragment.message, assembly);
    remember(sender.completed, fragment.message);
    const message = split(assembly.channel, assembly.bytes);
    return message === undefined ? dropped("malformed-message") : { kind: "complete", message };
  }

  /** Discards all state for a sender. */
  forget(boot: Boot): void {
    const sender = this.#senders.get(boot);
    if (sender === undefined) return;
    this.#bytes -= sender.bytes;
    this.#senders.delete(boot);
  }

  /** Discards state that has expired at `now`, in monotonic ms. Returns the number of messages lost. */
  expire(now: number): number {
    this.#expired = now;
    let lost = 0;
    for (const [boot, sender] of this.#senders) {
      for (const [number, assembly] of sender.assemblies) {
        if (now - assembly.since < LIMITS.reassemblyAge) continue;
        this.#drop(sender, number, assembly);
        lost++;
      }
      if (sender.assemblies.size === 0 && now - sender.heard >= LIMITS.reassemblyAge) this.#senders.delete(boot);
    }
    return lost;
  }

  #senderOf(boot: Boot, now: number): Sender {
    const known = this.#senders.get(boot);
    const sender = known ?? { assemblies: new Map(), completed: new Set(), bytes: 0, heard: now };
    sender.heard = now;
    if (known !== undefined) this.#senders.delete(boot);
    else if (this.#senders.size >= MAX_SENDERS) this.#forgetOldest();
    this.#senders.set(boot, sender);
    return sender;
  }

  #start(sender: Sender, fragment: DataFragment, now: number): Assembly {
    const { assemblies } = sender;
    for (const [number, oldest] of assemblies) {
      const full = assemblies.size >= LIMITS.reassembliesPerSender ||
        sender.bytes + fragment.total > LIMITS.reassemblyBytesPerSender;
      if (!full) break;
      this.#drop(sender, number, oldest);
    }
    while (this.#bytes + fragment.total > LIMITS.reassemblyBytes) this.#forgetOldest();
    const assembly: Assembly = {
      channel: fragment.channel,
      count: fragment.count,
      since: now,
      bytes: new Uint8Array(fragment.total),
      arrived: new Uint8Array(fragment.count),
      missing: fragment.count,
    };
    assemblies.set(fragment.message, assembly);
    sender.bytes += fragment.total;
    this.#bytes += fragment.total;
    return assembly;
  }

  #drop(sender: Sender, number: number, assembly: Assembly): void {
    sender.assemblies.delete(number);
    sender.bytes -= assembly.bytes.length;
    this.#bytes -= assembly.bytes.length;
  }

  #forgetOldest(): void {
    for (const boot of this.#senders.keys()) {
      this.forget(boot);
      return;
    }
  }
}

function isPartOf(fragment: DataFragment, assembly: Assembly): boolean {
  return fragment.channel === assembly.channel && fragment.count === assembly.count &&
    fragment.total === assembly.bytes.length;
}

function remember(completed: Set<number>, number: number): void {
  for (const oldest of completed) {
    if (completed.size < LIMITS.completedMessages) break;
    completed.delete(oldest);
  }
  completed.add(number);
}

function dropped(reason: FragmentDrop): Reassembled {
  return { kind: "dropped", reason };
}
