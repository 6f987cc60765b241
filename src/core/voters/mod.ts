/**
 * The voters. This file and `../lease/mod.ts` are the two entries to the kernel, the code that "at most one leader"
 * rests on. The rest of the core is called policy. `../lease/mod.ts` says what policy can and cannot do.
 *
 * @module
 */

import type { View } from "../util/access.ts";
import type * as state from "./state.ts";

export type Recorded = View<state.Recorded>;
export type Voters = View<state.Voters>;

// Questions.
export { isDisplaced } from "./ends.ts";
export type { ClusterKind } from "./kind.ts";
export { isDelisted, isDropped } from "./listed.ts";
export {
  ageOf,
  isKin,
  mayAnswer,
  mayCount,
  mayVote,
  recordedTerm,
  type SaidOfRecord,
  sayRecord,
  validAt,
} from "./recorded.ts";
export {
  blankEnds,
  blankOutage,
  type Change,
  type Draft,
  knowsNoCluster,
  lapsesAt,
  mayRenew,
  type NewSet,
  outvotedAt,
  OWN_SHARE,
  stoodFor,
  storedBase,
} from "./rewrite.ts";
export type { Process, Role } from "./state.ts";
export { halfOf, quorumOf, type VoterSet } from "./voter_set.ts";

// Decisions, which are safe at any time or are refused.
export { endOwnBoot } from "./ends.ts";
export { notePromise, retire, reviewSize, setDelisted } from "./listed.ts";
export { followRecord, raiseFloor } from "./recorded.ts";
export { reviewMoves, sendRead, sendWrite } from "./rewrite.ts";

// These take facts that the kernel must trust: lists of voters, peers' messages, the witness's answers, and proofs that
// a process has ended. A false fact could give two leaders. So they ask for the type `Fact`, which only the top of the
// core can make, and which it never gives to the policy that decides when to stand.
export { noteLeave, takeEnds } from "./ends.ts";
export { takeVoters } from "./listed.ts";
export { confirmByAnswer, noteDiscovered, noteStatus, takeFromPeer, takeFromWitness } from "./recorded.ts";

// For the code that creates a member or a peer.
export { PendingPings } from "./pending_pings.ts";
export { withVoters } from "./state.ts";
