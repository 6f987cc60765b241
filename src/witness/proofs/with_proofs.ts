/**
 * Extends a store's witness, so that the members of one machine can prove that one of them has ended.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { endsWithin } from "../../base/waits.ts";
import { traitsOf, withTraits } from "../../contracts/store_traits.ts";
import type { Witness } from "../../contracts/witness.ts";
import { attachNearby, type Presence } from "./store_attach.ts";
import type { StoreOptions } from "./store_options.ts";

/**
 * How long a starting member waits for its registration in the directory, in ms. A slower one goes on in the
 * background.
 */
const DIRECTORY_WAIT = 250;

/**
 * Adds the registration to `witness`, and returns the same object. `witness` must be a `StoreConnection` or a shallow
 * copy of one, and the options must be validated. `isOutlived` says that a lease may be in use after its member has
 * ended.
 */
export function withProofs(witness: Witness, { proofs, directory }: StoreOptions, isOutlived: boolean): Witness {
  if (proofs === false) return witness;
  const { attach } = traitsOf(witness);
  return withTraits(witness, {
    attach: async (attachment) => {
      const follower: Follower = {};
      await attach?.({ ...attachment, onText: (text) => follow(follower, text) });
      follower.presence = attachNearby(attachment, { directory, isOutlived }).catch(() => undefined);
      attachment.onWork?.(follower.presence);
      await endsWithin(follower.presence, DIRECTORY_WAIT, SYSTEM_CLOCK);
    },
  });
}

/** A member's registration, once that has begun, and the last text of the record that was passed on to it. */
interface Follower {
  presence?: Promise<Presence | undefined>;
  text?: string;
}

function follow(follower: Follower, text: string): void {
  if (follower.presence === undefined || follower.text === text) return;
  follower.text = text;
  void follower.presence.then((presence) => presence?.onRecord(text));
}
