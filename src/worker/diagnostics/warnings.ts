/**
 * Warnings for operators about dropped datagrams and mismatches between members.
 *
 * @module
 */

import type { QuorumStatus } from "../../core/step.ts";
import type { Mismatch } from "../../core/effect.ts";
import type { DropReason } from "../../ipc/counters.ts";
import type { Notice } from "../../wire/notice.ts";
import type { QuorumReport } from "../../ipc/quorum.ts";
import { awayText, BLOCKED_REASON, LOST_RECORD_TEXT, refusedWritesText } from "../../ipc/witness_text.ts";
import { OTHER_KEY } from "./drop_texts.ts";
import { type DropContext, hasHint, hintOf } from "./hints.ts";
import { IgnoredVoters } from "./ignored_voters.ts";
import { mismatchText, noticeText, type OwnSettings, refusalText } from "./mismatches.ts";
import { QuorumWatch } from "./quorum_watch.ts";
import { RecentProblems } from "./recent_problems.ts";
import { QuorumReporter } from "./quorum_reporter.ts";

/** A warning or a report on the quorum. */
export type WarningReport =
  | { readonly type: "warning"; readonly text: string; readonly reason?: string }
  | { readonly type: "quorum"; readonly quorum: QuorumReport };

/** Emits a member's warnings, and limits their repetition. Times are monotonic ms. */
export class Warnings {
  readonly #own: OwnSettings;
  readonly #problems: RecentProblems;
  readonly #quorum: QuorumWatch;
  readonly #ignored: IgnoredVoters;
  readonly #reporter: QuorumReporter;
  /** `reason` is the witness's error, if other warnings may quote it too. */
  readonly #say: (text: string, reason?: string) => void;
  /** Counts the witness's outages, so that each gets its warning. */
  #absences = 0;
  #wasAway = false;

  constructor(own: OwnSettings & { readonly timeout: number }, now: number, report: (report: WarningReport) => void) {
    this.#own = own;
    this.#quorum = new QuorumWatch(own.timeout);
    this.#ignored = new IgnoredVoters(own.timeout);
    this.#reporter = new QuorumReporter(this.#ignored, (quorum) => report({ type: "quorum", quorum }));
    this.#problems = new RecentProblems(now);
    this.#say = (text, reason) =>
      report(reason === undefined ? { type: "warning", text } : { type: "warning", text, reason });
  }

  /** Records a dropped datagram. `context` is called only if a warning is emitted. */
  dropped(reason: DropReason, source: string | undefined, context: () => DropContext, now: number): void {
    const otherKey = reason === "bad-seal" && this.#own.keyring?.sharesKey ? OTHER_KEY : undefined;
    this.#ignored.dropped(reason, source, now, otherKey);
    if (!hasHint(reason) || !this.#problems.isNews(`${reason} ${source ?? ""}`, now)) return;
    const hint = otherKey === undefined
      ? hintOf(reason, context())
      : `the process at ${source} sends them, and ${otherKey}`;
    this.#say(`Ignoring incoming datagrams (${reason}): ${hint}`);
  }

  /** Warns of a mismatch between two members. */
  mismatch(mismatch: Mismatch, now: number): void {
    if (!this.#problems.isNews(`${mismatch.what} ${mismatch.member.source}`, now)) return;
    this.#say(mismatchText(mismatch, this.#own));
  }

  /** Warns that another process reports ignoring this member. */
  refused(notice: Notice, source: string, now: number): void {
    this.#ignored.refused(refusalText(notice, this.#own), source, now);
    if (this.#problems.isNews(`refused ${notice.reason} ${source}`, now)) {
      this.#say(noticeText(notice, source, this.#own));
    }
  }

  /** Sets the peer entries that are currently unresolved. */
  unresolved(entries: readonly string[], now: number): void {
    this.#reporter.noteUnresolved(entries, now);
  }

  /** Checks whether enough voters respond. Call it on every tick. `error` says why the witness fails, if it does. */
  quorumStatus(quorumStatus: QuorumStatus, now: number, wall: number, error?: string): void {
    const quorum = this.#reporter.look(quorumStatus, now, wall, error);
    const text = this.#quorum.look(quorum, now, wall);
    if (text !== undefined) this.#say(text, error);
    const { isAway = false, isSilent = false } = quorumStatus.witness ?? {};
    if (isAway && !this.#wasAway) this.#absences += 1;
    this.#wasAway = isAway;
    // A block must not hide a store that fails at the same time.
    const problem = `witness ${this.#absences} ${isSilent} ${error === BLOCKED_REASON}`;
    if (!isAway || !this.#problems.isNews(problem, now)) return;
    this.#say(isSilent ? awayText(quorum.witness!, wall) : refusedWritesText(quorum.witness!), error);
  }

  /** Warns that the witness has lost the record. */
  lostRecord(): void {
    this.#say(LOST_RECORD_TEXT);
  }

  /** Warns that this voter has closed, and the witness has not confirmed that. */
  unrecordedEnd(error: string | undefined): void {
    this.#say(
      `The witness may not know of this voter's end: ${
        error ?? "it has not answered in time"
      }. If most voters end like ` +
        'this, their successors wait for one "outage". Keep the witness open until close() has resolved',
    );
  }

  /** Warns that peers reported this member as dead or departed. */
  refuted(left: boolean, now: number): void {
    if (!this.#problems.isNews("refuted", now)) return;
    this.#say(`Peers reported that this member ${left ? "has left" : "is dead"}; it has refuted the report`);
  }
}
