/**
 * The texts of `democracy members`.
 *
 * @module
 */

import { aligned } from "../columns.ts";
import { electionLines, tokenSuffix } from "../election_lines.ts";
import type { Answer, MemberRow } from "./answer.ts";
import { isLoopback, type Location, votersIn } from "./locate.ts";
import { type Findings, isLeading } from "./survey.ts";

const UNKNOWN = "?";

/** Returns the lines for stdout. */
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
  const vacancy = isHeard ? "no member that answers leads" : "no member answers";
  return [
    leader === null ? vacancy : `${leader.id} at ${leader.source} leads${tokenSuffix(leader)}`,
    ...aligned([heading, ...rows]),
    ...isHeard && !isComplete ? [missing] : [],
    ...namedLines(answer),
  ];
}

function stateOf({ state, reason, eligible }: MemberRow): string {
  if (reason !== null) return `${state}: ${reason}`;
  return eligible === false ? `${state}, not eligible` : state;
}

function namedLines({ members, elections }: Answer): string[] {
  if (elections === null || elections.length === 0) return [];
  const shards = elections.filter(({ isShard }) => isShard);
  const named = elections.filter(({ isShard }) => !isShard);
  const vacant = elections.filter(({ leader }) => leader === null).length;
  const isUnsure = vacant > 0 && members.some((member) => member.elections === null);
  return [
    `named elections: ${named.length}, shards: ${shards.length}, without a leader: ${vacant}${
      isUnsure ? ", unless a member that has not answered leads them" : ""
    }`,
    ...electionLines([...named, ...shards]),
  ];
}

/** Returns the lines for stderr, which name the likely causes of an answer that is not the usual one. */
export function adviceOn(location: Location, { members }: Findings): string[] {
  const found = [...members.values()];
  const words = found.flatMap(({ word }) => word ?? []);
  const leading = words.filter(isLeading);
  const advice = recordAdvice(location, leading.length > 0);
  if (location.hasWitness && words.some(({ hasWitness }) => !hasWitness)) {
    advice.push("A member has no witness. If all have fixed voters, ask with --witness false");
  }
  // Only with quorum "none" does a member show neither a witness nor voters. Elsewhere, two claims are a hand-over.
  if (leading.filter(({ hasWitness, voters }) => !hasWitness && voters === undefined).length > 1) {
    advice.push(
      `Several members lead, which quorum "none" allows: ${leading.map(({ status }) => status.id).join(", ")}`,
    );
  }
  if (words.length > 0) return advice;
  if (found.some(({ refusal }) => refusal !== undefined)) {
    advice.push(
      "The members refuse the question. Give this command their own cluster name, secret and witness, and --peers " +
        "only if they have peers too",
    );
  } else if (found.length > 0) {
    advice.push(["No member answers. The likely causes:", ...silenceOf(location)].join("\n- "));
  } else if (location.isListed) advice.push("No member is listed: none runs, or they have another Service");
  return advice;
}

function recordAdvice({ cluster, reading }: Location, isLed: boolean): string[] {
  if (reading.state === "no-record") {
    return [
      `The witness has no record for the cluster ${JSON.stringify(cluster)}: no member has written one, or the ` +
      "members have another cluster name or another witness",
    ];
  }
  if (reading.state !== "read" || isLed) return [];
  const { record } = reading;
  if (record.sets.length === 0) return ["The record has no voters yet. A running member becomes one after one outage"];
  if (votersIn(record).length === 0) return ["Every recorded voter has ended"];
  return record.notice
    ? ["A member has lost contact with most voters. If it still runs, it replaces them after one outage"]
    : [];
}

function silenceOf({ addresses, source, hasWitness, isListed }: Location): string[] {
  return [
    isListed ? "None runs" : "None runs, or they have restarted at other addresses and are not voters yet",
    addresses.every(isLoopback)
      ? "They run on another machine or in another container, or UDP is blocked on loopback"
      : `UDP does not pass between them and ${source.slice(0, source.lastIndexOf(":"))}, as behind a firewall or NAT`,
    ...hasWitness ? [] : ["They have a witness"],
  ];
}
