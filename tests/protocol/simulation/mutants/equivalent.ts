/**
 * Changes that look like bugs but cannot change what a member does. `plant_check_test.ts` checks that each still fits the code.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const EQUIVALENT: readonly (Mutant & { readonly reason: string })[] = [
  {
    bug: "a process that leaves loses its support, but its vote stays recorded",
    changes: [{ of: "freeVotes", without: ["release"] }],
    reason: "A vote is in force only as long as its support, and a process that left never gets support again.",
  },
  {
    bug: "a message of no bytes has fragments",
    changes: [{ of: "chunkOf", without: ["total"] }],
    reason: "Its chunk size is 0, so the check of the fragment count refuses it.",
  },
  {
    bug: "the secret that opened the last sender's datagram is not tried first",
    changes: [{ of: "Sealer.open", without: ["#prefer"] }],
    reason: "All secrets are still tried. The order only saves time.",
  },
  {
    bug: "a stranger's status shows that a peer is idle",
    changes: [{ of: "receive", without: ["mayClaim"] }],
    reason: "The kernel notes only a voter's word, and every voter may claim.",
  },
];
