/**
 * Changes of the configuration at run time.
 *
 * @module
 */

import { noteRankChange } from "./election/announce/lists.ts";
import { standDown } from "./election/commands.ts";
import { isWilling } from "./election/eligibility.ts";
import { fact } from "./fact.ts";
import type { ConfigChanges, Kept } from "./input.ts";
import { updateConfig } from "./lease/mod.ts";
import { tellEligible } from "./membership/gossip.ts";
import { reviewCredibility } from "./membership/membership.ts";
import { metadataField } from "./message/metadata.ts";
import type { MemberState } from "./state.ts";

/** Applies the changes. Those that peers must know start a new incarnation, which the next heartbeat announces. */
export function reconfigure(
  { context, membership, lease, election }: MemberState,
  changes: ConfigChanges & Kept,
): void {
  const old = context.config;
  updateConfig(lease, fact(changes));
  const { weight, eligible, metadata, sealed } = context.config;
  if (sealed !== old.sealed) reviewCredibility(membership);
  const changesRank = weight !== old.weight || eligible !== old.eligible;
  if (!changesRank && metadata === old.metadata) return;
  if (old.eligible && !eligible) standDown(election, "requested", changes.keep);
  if (changesRank) noteRankChange(election);
  tellEligible(membership, isWilling(election));
  const { role, kind } = context.voters;
  const voter = role === "current" || (role === "outgoing" && kind.votesByProcess);
  const identity = { id: old.id, boot: old.boot, source: old.address, voter };
  context.effects.push({ kind: "updated", member: { ...identity, weight, eligible, ...metadataField(metadata) } });
}
