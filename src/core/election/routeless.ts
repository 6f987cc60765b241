/**
 * Tells the driver of a _routeless_ leader: a peer that shows only a loop, or nothing. Its server may answer a forwarded
 * request all the same, as a server for probes does on every path, and that answer must not pass for a success.
 *
 * The news outlives the lead, because the answer can arrive after it.
 *
 * @module
 */

import { type Boot, DEFAULT_ELECTION, type ElectionName, type TermId } from "../message/message.ts";
import { STAKE } from "../message/stake.ts";
import type { Participation } from "./participation.ts";
import { entryOf } from "./stakes.ts";
import type { ElectionState } from "./state.ts";

/** Call it when the election's known `lead` or a peer's stake there may have changed. */
export function reviewRouteless(self: ElectionState, participation: Participation, lead: TermId | undefined): void {
  const { election, routeless } = participation;
  const { config, effects } = self.context;
  if (lead !== undefined && lead.boot !== config.boot && !mayHaveRoutes(self, lead.boot, election)) {
    if (lead.boot === routeless?.boot && lead.term === routeless.term) return;
    participation.routeless = { boot: lead.boot, term: lead.term };
  } else {
    if (routeless === undefined || !mayHaveRoutes(self, routeless.boot, election)) return;
    participation.routeless = undefined;
  }
  const token = participation.routeless?.term;
  effects.push({ kind: "routeless", token, ...election !== DEFAULT_ELECTION && { election } });
}

/** A task does not show whether its member has routes too, and neither does a stake that is hidden. */
function mayHaveRoutes(self: ElectionState, boot: Boot, election: ElectionName): boolean {
  const entry = entryOf(self, boot, election);
  return entry !== undefined && entry.stake !== STAKE.loop && (entry.stake ?? Infinity) > STAKE.nothing;
}
