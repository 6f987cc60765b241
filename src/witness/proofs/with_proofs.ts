/**
 * Adds the proofs of an end to the witness of a store.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { endsWithin } from "../../base/waits.ts";
import { traitsOf, withTraits } from "../../options/store_traits.ts";
import type { Witness } from "../../host/witness.ts";
import { attachNearby, type Presence } from "./store_attach.ts";
import type { StoreOptions } from "./store_options.ts";

/** How long a start waits for the directory, in ms. Proofs that come later still count. */
const DIRECTORY_WAIT = 250;

/**
 * Changes and returns `witness`, which is a `StoreConnection` or a spread of one. The options are validated. `isOutlived`
 * says that a lease may outlast its member.
 */
export function withProofs(witness: Witness, { proofs, directory }: StoreOptions, isOutlived: boolean): Witness {
  if (proofs === false) return witness;
  const { attach } = traitsOf(witness);
  return withTraits(witness, {
    attach: async (attachment) => {
      const follower: Follower = {};
      await attach?.({ ...attachment, onText: (text) => follow(follower, text) });
      follower.presence = attachNearby(attachment, { directory, isOutlived }).catch(() => undefined);
      await endsWithin(follower.presence, DIRECTORY_WAIT, SYSTEM_CLOCK);
    },
  });
}

/** A member's entry in the directory, once it is being made, and the last text of the record that it was told. */
interface Follower {
  presence?: Promise<Presence | undefined>;
  text?: string;
}

function follow(follower: Follower, text: string): void {
  if (follower.presence === undefined || follower.text === text) return;
  follower.text = text;
  void follower.presence.then((presence) => presence?.onRecord(text));
}
