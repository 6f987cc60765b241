/**
 * Tells the driver of a _routeless_ leader: a peer that shows a loop and no routes. Its server may answer a forwarded
 * request all the same, as a server for probes does on every path, and that answer must not pass for a success.
 *
 * The news outlives the lead, because the answer can arrive after it.
 *
 * @module
 */

import { DEFAULT_ELECTION, type TermId } from "../message/message.ts";
import { STAKE } from "../message/stake.ts";
import type { Participation } from "./participation.ts";
import { stakeOf } from "./stakes.ts";
import type { ElectionState } from "./state.ts";

/** Call it when the election's known `lead` or a peer's stake there may have changed. */
export function reviewRouteless(self: ElectionState, participation: Participation, lead: TermId | undefined): void {
  const { election, routeless } = participation;
  if (lead !== undefined && stakeOf(self, lead.boot, election) === STAKE.loop) {
    if (lead.boot === routeless?.boot && lead.term === routeless.term) return;
    participation.routeless = { boot: lead.boot, term: lead.term };
  } else {
    const stake = routeless && stakeOf(self, routeless.boot, election);
    if (stake !== STAKE.loopAndRoutes && stake !== STAKE.routes) return;
    participation.routeless = undefined;
  }
  const token = participation.routeless?.term;
  self.context.effects.push({ kind: "routeless", token, ...election !== DEFAULT_ELECTION && { election } });
}
