/**
 * Combines a member's secrets with the key in the witness's record.
 *
 * @module
 */

import { isRenewal, type WitnessRecord } from "../core/message/record.ts";
import type { Settings } from "../options/settings.ts";
import type { Secrets } from "../wire/wire.ts";

/**
 * One member's keys. If the record is the only discovery, nothing but a seal makes a peer credible. So the record's key
 * then takes the place of unsealed datagrams: it serves without a secret, and for `null` in a list.
 */
export class Keyring {
  readonly #isOnlyDiscovery: boolean;
  readonly #drawn: string;
  readonly #onChange: (secrets: Secrets) => void;
  #given: Secrets;
  #stored: string | undefined;

  /** `drawn` is a random key, for a record that needs a new one. */
  constructor({ secrets, witness }: Settings, drawn: string, onChange: (secrets: Secrets) => void) {
    this.#isOnlyDiscovery = witness?.isOnlyDiscovery === true;
    this.#given = secrets;
    this.#drawn = drawn;
    this.#onChange = onChange;
  }

  /** What the wire seals and opens with. */
  get secrets(): Secrets {
    if (!this.#isOnlyDiscovery) return this.#given;
    if (this.#given.length === 0) return [this.#stored ?? this.#drawn];
    return this.#given.flatMap((secret) => secret ?? this.#stored ?? []);
  }

  /** Whether the record's key counts as one of the secrets. */
  get sharesKey(): boolean {
    return this.#isOnlyDiscovery && (this.#given.length === 0 || this.#given.includes(null));
  }

  /** The last key that was read in a record. */
  get stored(): string | undefined {
    return this.#stored;
  }

  /** Takes a new value of the option `secret`. */
  takeSecrets(secrets: Secrets): void {
    this.#given = secrets;
    this.#onChange(this.secrets);
  }

  /** Takes the key of a record that was read. */
  takeStored(key: string): void {
    if (key === this.#stored) return;
    this.#stored = key;
    if (this.sharesKey) this.#onChange(this.secrets);
  }

  /** Returns the key for a write. Only a renewal replaces it: even the successor of a lost record keeps it. */
  keyFor(base: WitnessRecord | null, next: WitnessRecord): string | undefined {
    const fresh = this.sharesKey ? this.#drawn : undefined;
    if (isRenewal(base, next)) return fresh;
    // Members that share a secret pass new versions on without the key, so they would miss one that is added later.
    return this.#stored ?? (base === null || this.#given.length === 0 ? fresh : undefined);
  }

  /** Returns the text without the keys that a write may have held. */
  redact(text: string): string {
    return text.replaceAll(this.#drawn, "(hidden)").replaceAll(this.#stored ?? this.#drawn, "(hidden)");
  }
}
