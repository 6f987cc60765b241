/**
 * Adds the proofs of an end to the witness of a store.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { endsWithin } from "../../base/waits.ts";
import { traitsOf, withTraits } from "../../options/store_traits.ts";
import type { Witness } from "../../host/witness.ts";
import { attachNearby, type Presence } from "./store_attach.ts";
import type { StoreOptions } from "./store_options.ts";

/** How long a start waits for the directory, in ms. Proofs that come later still count. */
const DIRECTORY_WAIT = 250;

/** A member that learns of the texts that pass under its key. */
interface Follower {
  readonly key: string;
  readonly presence: Promise<Presence | undefined>;
  text?: string;
}

/** Changes and returns `witness`. The options are validated. `isOutlived` says that a lease may outlast its member. */
export function withProofs(witness: Witness, { proofs, directory }: StoreOptions, isOutlived: boolean): Witness {
  if (proofs === false) return witness;
  // Read before the calls are replaced. The new calls only listen, so the store still ends each one.
  const { attach, hasOwnDeadline } = traitsOf(witness);
  const followers = new Set<Follower>();
  followTexts(witness, (key, text) => {
    for (const follower of followers) {
      if (follower.key !== key || follower.text === text) continue;
      follower.text = text;
      void follower.presence.then((presence) => presence?.onRecord(text));
    }
  });
  return withTraits(witness, {
    hasOwnDeadline,
    attach: async (attachment) => {
      await attach?.(attachment);
      const presence = attachNearby(attachment, { directory, isOutlived }).catch(() => undefined);
      const follower: Follower = { key: attachment.key, presence };
      followers.add(follower);
      onAbort(attachment.signal, () => followers.delete(follower));
      await endsWithin(presence, DIRECTORY_WAIT, SYSTEM_CLOCK);
    },
  });
}

/** Makes the witness pass on each text that it has read or stored. */
function followTexts(witness: Witness, onText: (key: string, text: string) => void): void {
  const read = witness.read.bind(witness);
  const swap = witness.swap.bind(witness);
  witness.read = async (key, signal) => {
    const text = await read(key, signal);
    if (text !== undefined) onText(key, text);
    return text;
  };
  witness.swap = async (key, expected, next, signal) => {
    const isStored = await swap(key, expected, next, signal);
    if (isStored) onText(key, next);
    return isStored;
  };
}
