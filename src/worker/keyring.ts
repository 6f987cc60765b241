/**
 * Combines a member's secrets with the key in the witness's record.
 *
 * @module
 */

import { isRenewal, type WitnessRecord } from "../core/message/record.ts";
import type { Settings } from "../ipc/settings.ts";
import { type Secrets, withKey } from "../wire/wire.ts";

/**
 * One member's keys for sealing datagrams. If the members find each other only through the witness's record, no list of
 * peers says whom to trust, so unsealed datagrams are never accepted. The key in the record is used instead: when the
 * option `secret` is not set, and in place of `null` in a list of secrets.
 */
export class Keyring {
  readonly #isOnlyDiscovery: boolean;
  readonly #drawn: string;
  readonly #onChange: (secrets: Secrets) => void;
  #given: Secrets;
  #stored: string | undefined;

  /** `drawn` is a random key. This member stores it in the record if it has to supply a new key (see `keyFor`). */
  constructor({ secrets, witness }: Settings, drawn: string, onChange: (secrets: Secrets) => void) {
    this.#isOnlyDiscovery = witness?.isOnlyDiscovery === true;
    this.#given = secrets;
    this.#drawn = drawn;
    this.#onChange = onChange;
  }

  /** What the wire seals and opens with. */
  get secrets(): Secrets {
    if (!this.#isOnlyDiscovery) return this.#given;
    if (this.#stored !== undefined) return withKey(this.#given, this.#stored);
    return this.#given.length === 0 ? [this.#drawn] : this.#given.filter((secret) => secret !== null);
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

  /**
   * Returns the key to store in a write that replaces the record `base` by `next`. The key changes only in a renewal,
   * in which members on a copy of the store start a cluster of their own. Even a record that replaces a lost one keeps
   * the key.
   */
  keyFor(base: WitnessRecord | null, next: WitnessRecord): string | undefined {
    const fresh = this.sharesKey ? this.#drawn : undefined;
    if (isRenewal(base, next)) return fresh;
    // A member that has a secret adds no key to an existing record. Such members pass new versions of the record to
    // each other without the key, so the others would never learn of a key that was added later.
    return this.#stored ?? (base === null || this.#given.length === 0 ? fresh : undefined);
  }

  /** Hides the keys in an error's text, which may quote the record that was being written. */
  redact(text: string): string {
    return text.replaceAll(this.#drawn, "(hidden)").replaceAll(this.#stored ?? this.#drawn, "(hidden)");
  }
}
