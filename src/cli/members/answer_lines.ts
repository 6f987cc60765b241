/**
 * The answer of `democracy members` as text.
 *
 * @module
 */

import { aligned } from "../output/columns.ts";
import { electionLines, tokenSuffix } from "../output/election_lines.ts";
import type { Answer, MemberRow } from "./answer.ts";

const UNKNOWN = "?";

/** Returns the lines to print. */
export function answerLines(answer: Answer): string[] {
  const { leader, members, isComplete, elections } = answer;
  if (members.length === 0) return [];
  const isHeard = members.some(({ state }) => state === "alive");
  const rows = members.map((member) => [
    member.source === leader?.source ? "*" : "",
    member.id ?? UNKNOWN,
    member.source,
    member.voter === null ? UNKNOWN : member.voter ? "yes" : "no",
    ...elections === null ? [] : [String(member.elections ?? UNKNOWN), String(member.shards ?? UNKNOWN)],
    stateOf(member),
  ]);
  const heading = ["", "ID", "ADDRESS", "VOTES", ...elections === null ? [] : ["ELECTIONS", "SHARDS"], "STATE"];
  const missing = `further members may be missing${elections === null ? "; --all lists them" : ""}`;
  const isRefused = members.every(({ state }) => state === "refuses");
  const vacancy = isHeard ? "no member that answers leads" : isRefused ? "the members refuse" : "no member answers";
  return [
    leader === null ? vacancy : `${leader.id} at ${leader.source} leads${tokenSuffix(leader)}`,
    ...aligned([heading, ...rows]),
    ...isHeard && !isComplete ? [missing] : [],
    ...isHeard ? namedLines(answer) : [],
  ];
}

function stateOf({ state, reason, eligible }: MemberRow): string {
  if (reason !== null) return `${state}: ${reason}`;
  return eligible === false ? `${state}, not eligible` : state;
}

function namedLines({ members, elections }: Answer): string[] {
  if (elections === null) return [];
  const shards = elections.filter(({ isShard }) => isShard);
  const named = elections.filter(({ isShard }) => !isShard);
  const vacant = elections.filter(({ leader }) => leader === null).length;
  const doubt = members.some((member) => member.elections === null) ? ", as far as the members have answered" : "";
  return [
    `named elections: ${named.length}, shards: ${shards.length}, without a leader: ${vacant}${doubt}`,
    ...electionLines([...named, ...shards]),
  ];
}
