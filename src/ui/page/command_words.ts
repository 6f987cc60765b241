/**
 * What the page asks before a command, and what it says afterwards.
 *
 * @module
 */

import type { Caveat } from "../../jobs/rules/caveats.ts";
import { dateOf } from "./job_words.ts";
import type { FiringReport, RunReport } from "./overview.ts";

/** What a button does. */
export type Command =
  | { readonly action: "trigger" | "pause" | "resume"; readonly job: string }
  | { readonly action: "cancel"; readonly job: string; readonly run: RunReport; readonly isTriggered: boolean }
  | { readonly action: "retry"; readonly job: string; readonly firing: FiringReport };

/** What has become of a command. */
export type Answer =
  | { readonly outcome: "stored"; readonly caveat?: Caveat }
  | { readonly outcome: "refused" | "unknown"; readonly text: string };

/** How a triggered or retried run is delayed. */
const DELAYS: Readonly<Partial<Record<Caveat, string>>> = {
  running: "It waits until the run in progress has ended.",
  "lost run": "It may wait until a lost run has been made up.",
  paused: "It waits until the job is resumed.",
};

/**
 * Returns what to ask before a command, if anything. A run and a cancel cannot be taken back, so they always have a
 * question.
 */
export function questionOf(command: Command, mayHaveMissed: boolean): string | undefined {
  const warning = mayHaveMissed ? "The page has changed where you pressed.\n\n" : "";
  switch (command.action) {
    case "trigger":
      return `${warning}Run ${command.job} now?`;
    case "retry":
      return `${warning}Retry the ${firingOf(command)}?`;
    case "cancel":
      return warning + cancelQuestion(command);
    default:
      return mayHaveMissed ? `${warning}Do you mean to ${command.action} ${command.job}?` : undefined;
  }
}

function cancelQuestion({ job: name, run, isTriggered }: Extract<Command, { action: "cancel" }>): string {
  const { at, startedAt, outcome } = run;
  const what = outcome === "running"
    ? `the run of ${name} that began ${dateOf(startedAt)}`
    : `the remaining attempts of ${name}${at === null ? "" : ` for ${dateOf(at)}`}`;
  const sequel = at === null
    ? "Its next call runs it again, unless it is paused."
    : "That firing runs again only if you retry it. Later ones still run, unless the job is paused.";
  const withdrawal = isTriggered ? ", and withdraw the trigger that is waiting" : "";
  return `Cancel ${what}${withdrawal}?\n\nIts work so far is not undone. ${sequel}`;
}

/** Returns the receipt of a command that is stored. */
export function receiptOf(command: Command, caveat: Caveat | undefined): string {
  const { job } = command;
  const delayed = (text: string): string => [text, caveat && DELAYS[caveat]].filter(Boolean).join(" ");
  switch (command.action) {
    case "trigger":
      return caveat === "already asked"
        ? `A run of ${job} is already waiting, so no further run is added.`
        : delayed(`${job} is triggered.`);
    case "retry":
      return caveat === "already asked"
        ? `A retry of the ${firingOf(command)} is already waiting.`
        : delayed(`The ${firingOf(command)} will run again.`);
    case "pause":
      if (caveat === "triggered") return `${job} is paused, but its triggered run still begins.`;
      return caveat === "running" ? `${job} is paused. Its run in progress goes on.` : `${job} is paused.`;
    case "resume":
      return caveat === "idle" ? `${job} was not paused.` : `${job} is resumed.`;
    case "cancel":
      if (caveat === "trigger withdrawn") return `${job} is told to stop, and its trigger is withdrawn.`;
      if (caveat === "trigger begun") return `The run of ${job} had ended. Its triggered run has begun, and goes on.`;
      return caveat === "idle" ? `${job} makes no further attempt.` : `${job} is told to stop its run.`;
  }
}

function firingOf({ job, firing: { at, isTriggered } }: Extract<Command, { action: "retry" }>): string {
  return `${isTriggered ? "triggered " : ""}firing of ${job} for ${dateOf(at)}`;
}
