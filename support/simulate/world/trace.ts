/**
 * Formats the simulation trace.
 *
 * @module
 */

import type { InputEvent } from "../../../src/core/input.ts";
import type { Effect } from "../../../src/core/effect.ts";
import {
  type Answer,
  DEFAULT_ELECTION,
  type Message,
  type ReleasedTerm,
  type Request,
} from "../../../src/core/message/message.ts";
import type { WitnessRecord } from "../../../src/core/message/record.ts";
import type { Machine } from "./machine.ts";

/** A message in one line. */
export function describeMessage(message: Message): string {
  switch (message.kind) {
    case "ping": {
      const { request, answer } = message;
      return ["ping", ...(request === undefined ? [] : describeRequest(request)), ...describeAnswer(answer)].join(", ");
    }
    case "ack": {
      return ["ack", ...describeAnswer(message.answer), ...message.status.idle ? ["idle"] : []].join(", ");
    }
    case "release":
      return message.terms.map(describeReleased).join(", ");
    case "leave":
      return "leave";
    case "probe":
      return `probe ${message.target}`;
    case "vouch":
      return `vouch for ${message.target}, ${message.age.toFixed(0)} ms old`;
    case "nack":
      return `does not hear ${message.target} either`;
    case "pull":
      return `asks for the members after "${message.after}"`;
    case "record":
      return `passes on version ${message.record.version} of the record`;
    case "metadata-query":
      return "asks for metadata";
    case "page":
      return `lists ${message.rumors.length} members after "${message.after}"`;
    case "claims":
      return describeRequest(message.request).join(", ");
    case "votes":
      return describeAnswer(message.answer).join(", ");
    case "list-request":
      return `asks for changes since ${message.known}`;
    case "list":
      return `stands in ${
        message.entries.filter(({ stands }) => stands).length
      } elections, changed since ${message.since}`;
  }
}

function describeRequest({ sequence, claims }: Request): string[] {
  const claimed = claims.map(({ election, term, succeeds }) =>
    `claim ${inElection(election)}${term}${succeeds === undefined ? "" : ` succeeding ${succeeds.term}`}`
  );
  return [`request #${sequence}`, ...claimed];
}

function describeAnswer(answer: Answer | undefined): string[] {
  if (answer === undefined) return [];
  const votes = answer.votes.map(({ election, term, refusal }) =>
    `${refusal === undefined ? "granted" : `refused (${refusal})`} ${inElection(election)}${term}`
  );
  return [`supports #${answer.sequence}`, ...votes];
}

function describeReleased({ election, term, successor }: ReleasedTerm): string {
  return `release ${inElection(election)}${term}${successor === undefined ? "" : ` to ${successor.slice(0, 4)}`}`;
}

function inElection(election: string): string {
  return election === DEFAULT_ELECTION ? "" : `${election} `;
}

function inEvent(election: string | undefined): string {
  return election === undefined ? "" : ` in ${election}`;
}

/** Formats an effect as one line. Returns undefined if it is not worth showing. */
export function describeEffect<MemberState>(
  effect: Effect,
  machine: Machine<MemberState>,
  time: number,
  verbose: boolean,
): string | undefined {
  switch (effect.kind) {
    case "added":
    case "removed":
    case "updated":
      return effect.kind === "updated" && !verbose ? undefined : `${effect.kind} ${effect.member.id}`;
    case "leader":
      return `${effect.election ?? ""} leader: `.trimStart() +
        (effect.leader === undefined ? "none" : `${effect.leader.id} (${effect.leader.token})`);
    case "elected":
      return `ELECTED${inEvent(effect.election)}, token ${effect.token}`;
    case "resigned":
      return `RESIGNED${inEvent(effect.election)}, token ${effect.token}: ${effect.reason}`;
    case "lead":
      if (effect.election === undefined) return effect.leading ? `view: leads in ${effect.term}` : "view: not leading";
      return verbose
        ? `view of ${effect.election}: ${effect.leading ? `leads in ${effect.term}` : "not leading"}`
        : undefined;
    case "relocate":
      return `${effect.election ?? "the lead"} should move to ${effect.to ?? "another member"}`;
    case "finishing":
      return `is finishing ${effect.election ?? "the default election"}`;
    case "routeless":
      return undefined;
    case "seats":
      return `the seats that ${effect.waiter} asks for are ${effect.outcome}`;
    case "pardon":
      return `is pardoned in ${effect.election ?? "the default election"}`;
    case "listing":
      return effect.isDelisted ? "is no longer listed" : "is listed again";
    case "reboot":
      return `continues as ${effect.boot}`;
    case "lease":
      return verbose
        ? `lease ${effect.slot} for ${(effect.deadline - machine.clock.monotonicAt(time)).toFixed(1)} ms`
        : undefined;
    case "dropped":
      return verbose ? `dropped: ${effect.reason}` : undefined;
    case "witness":
      if (!verbose) return undefined;
      return effect.swap === undefined ? "reads the record" : `writes ${describeRecord(effect.swap.next)}`;
    case "closed":
      return "closed";
    case "send":
    case "round-trip":
    case "introduced":
      return undefined;
  }
}

/** A record in one line. A voter is shown as the last part of its host, and the beginning of its boot. */
export function describeRecord(record: WitnessRecord | null | undefined): string {
  if (!record) return record === null ? "no record" : "no answer";
  const { lineage, version, sets, notice, waiter, ended } = record;
  const texts = sets.map(({ number, voters }) => {
    const names = voters.map(({ address, boot }) =>
      `${/\d+(?=:)/u.exec(address)}/${boot.slice(0, 4)}${ended.includes(boot) ? " ended" : ""}`
    );
    return `set ${number} (${names.join(", ")})`;
  });
  if (notice) texts.push(waiter ? `notice of ${waiter.address}${waiter.isRefused ? ", refused" : ""}` : "notice");
  return `version ${version} of ${lineage.slice(0, 4)}: ${texts.join(", ")}`;
}

/** Describes a command of the application. */
export function describeCommand({ kind, ...rest }: InputEvent): string {
  const details = JSON.stringify(rest);
  return details === "{}" || kind === "stall" ? kind : `${kind} ${details}`;
}
