/**
 * The texts that the page shows for a `Scene`, which is the state of the cluster at one instant.
 *
 * @module
 */

import type { Heading } from "./change.ts";
import { formatDuration } from "../../base/duration_text.ts";
import { formatSimulated } from "./layout.ts";
import type { Cut, Scene, SceneMember, Track, WitnessReport } from "./trace.ts";

/** Whether times are wall-clock or simulated. */
export type Clock = "wall" | "simulated";

/** A member's status badge. `tone` selects its style. */
export interface Badge {
  readonly text: string;
  readonly tone: "leader" | "follower" | "alone" | "away";
}

const PHASES = {
  down: "Down",
  gone: "Not heard",
  paused: "Paused",
  suspended: "Suspended",
  starting: "Starting",
} as const;

/** Says in a word or two why a member takes no part. */
export function absenceOf({ hasLeft }: Track, phase: keyof typeof PHASES): string {
  return hasLeft ? "Left" : PHASES[phase];
}

/** Returns a member's current badge. */
export function badgeOf({ phase, belief, follows, track }: SceneMember): Badge {
  const leads = belief !== undefined;
  if (phase === "blocked") return { text: leads ? "Leads, blocked" : "Blocked", tone: leads ? "leader" : "away" };
  if (phase !== "up") {
    const text = absenceOf(track, phase);
    return leads ? { text: `Leads, ${text.toLowerCase()}`, tone: "leader" } : { text, tone: "away" };
  }
  if (leads) return { text: "Leader", tone: "leader" };
  if (follows === undefined) return { text: "Online", tone: "follower" };
  if (follows === null || follows === track.id) return { text: "Knows no leader", tone: "alone" };
  return { text: `Follows ${follows}`, tone: "follower" };
}

/** Formats a wall-clock or simulated time. */
export function formatTime(at: number, clock: Clock): string {
  if (clock === "simulated") return formatSimulated(at);
  return new Date(at).toLocaleTimeString(undefined, { hour12: false });
}

/** Joins the members' ids into an English list. */
function named(members: readonly SceneMember[]): string {
  const ids = members.map(({ track }) => track.id);
  return ids.length < 2 ? ids.join() : `${ids.slice(0, -1).join(", ")} and ${ids.at(-1)}`;
}

function leadOf({ leader, leaders }: Scene): string {
  if (leader === undefined) return "Nobody leads";
  return leaders.length === 1 ? `${leader.track.id} leads` : `${named(leaders)} lead at once`;
}

function lasting(ms: number, isUndated: boolean): string {
  return `for ${isUndated ? "at least " : ""}${formatDuration(ms)}`;
}

/** Returns a two-line summary of the current leadership. */
export function headlineOf(scene: Scene, clock: Clock): { readonly title: string; readonly detail: string } {
  const { leader, leaders, at, vacantSince } = scene;
  const title = leadOf(scene);
  if (leader?.belief === undefined) {
    const since = vacantSince === undefined || !Number.isFinite(vacantSince) ? 0 : at - vacantSince;
    return {
      title,
      detail: scene.members.length === 0 ? "No member is known" : lasting(since, scene.isVacancyUndated),
    };
  }
  // With several leaders, show the time since the second of them began, because that is when the overlap began.
  const begins = leaders.map(({ belief }) => belief?.from ?? at).sort((one, other) => one - other);
  const from = begins[1] ?? leader.belief.from;
  const { isUndated = false } = leader.belief;
  const since = `${isUndated ? "" : `since ${formatTime(from, clock)}, `}${lasting(at - from, isUndated)}`;
  const tokens = leaders.map(({ belief }) => belief?.token ?? 0);
  return { title, detail: `${since}, ${tokens.length === 1 ? "token" : "tokens"} ${tokens.join(" and ")}` };
}

/** Returns the fill level and caption of the lease bar. */
export function leaseOf(
  { leader, leaders }: Scene,
  { timeout }: Heading,
): { readonly share: number; readonly text: string } {
  if (leader === undefined) return { share: 0, text: "No lease" };
  const { remaining } = leader;
  if (remaining === undefined) return { share: 1, text: "Only the leader knows how long its lease lasts" };
  const share = timeout > 0 ? Math.min(1, remaining / timeout) : 1;
  const whose = leaders.length > 1 ? ` of ${leader.track.id}` : "";
  return { share, text: `Lease${whose}: ${formatDuration(remaining)} left` };
}

/** Returns the lines of the witness's panel at time `at`. */
export function witnessOf(
  { voters, isAway, error, lastContact, lastsUntil, outageReason }: WitnessReport,
  at: number,
): Readonly<Record<"title" | "voters" | "contact" | "outage" | "error", string>> {
  const names = voters.map(({ name, state }) => state === "votes" ? name : `${name} (${state})`);
  const contact = lastContact === null
    ? "No answer yet."
    : `Last answer ${formatDuration(Math.max(0, at - lastContact))} ago.`;
  const outlook = lastsUntil !== null && lastsUntil > at
    ? `The cluster can go on without it for ${formatDuration(lastsUntil - at)}.`
    : "Nobody can lead until it confirms the voters.";
  return {
    title: isAway ? "The witness is away" : "Witness",
    voters: `Voters: ${names.length === 0 ? "none recorded" : names.join(", ")}`,
    contact: `${contact} ${outlook}`,
    outage: outageReason === undefined ? "" : `${outageReason}.`,
    error: error ?? "",
  };
}

/** Lists each broken link once: `a – b` for both directions, `a → b` for one. */
export function linksOf(cuts: readonly Cut[]): string[] {
  const keys = new Set(cuts.map(({ from, to }) => JSON.stringify([from, to])));
  const lines: string[] = [];
  for (const { from, to } of cuts) {
    if (!keys.has(JSON.stringify([to, from]))) lines.push(`${from} → ${to}`);
    else if (from < to) lines.push(`${from} – ${to}`);
  }
  return lines;
}

/** Returns the screen reader announcement. It omits times, because every change of the text is read aloud. */
export function announcementOf(scene: Scene): string {
  const { members, cuts } = scene;
  const away = members.filter((member) => badgeOf(member).tone === "away").map(({ track }) => track.id);
  const parts = [`${leadOf(scene)}.`];
  if (away.length > 0) parts.push(`Away: ${away.join(", ")}.`);
  const links = linksOf(cuts).length;
  if (links > 0) parts.push(`${links} ${links === 1 ? "link is" : "links are"} lost.`);
  return parts.join(" ");
}
