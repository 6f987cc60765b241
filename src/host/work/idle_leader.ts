/**
 * Warns when the work of `whileLeading` runs nowhere, because the default election was won by an _idle leader_: a
 * member that has never called `lead` or `whileLeading`. An idle leader announces itself on a channel, and each member
 * that waits in `whileLeading` logs one warning. A leader with work sends nothing.
 *
 * The lead is not moved, because the leader may do its work in handlers of the `elected` event.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { Clock } from "../../base/clock.ts";
import type { LoopCommand } from "../../ipc/protocol.ts";
import { encodeValue } from "../../wire/value.ts";
import type { Roster } from "../roster.ts";
import { worksElsewhere } from "./works_elsewhere.ts";

/** The channel of the announcements. Members that have not subscribed, such as those of 0.4.0, ignore them. */
const IDLE_CHANNEL = "@polis/democracy/idle-leader";
/** The ms for which an idle leader must have led, and a peer must have waited in `whileLeading`, before the warning. */
const QUIET_TIME = 30_000;
/** The ms between two announcements. They are repeated for members that missed one, or began to wait later. */
const PERIOD = 10_000;

/** What the watch needs of its member. */
interface WatchedMember {
  readonly loop: { readonly clock: Clock; post(command: LoopCommand): void };
  readonly roster: Roster;
  readonly over: AbortSignal;
  readonly channels: Map<string, (body: Uint8Array, from: string) => void>;
  mayLead(): boolean;
  advise(text: string): void;
}

/** Announces this member while it is an idle leader, and warns when it waits behind another that is. */
export class IdleLeaderWatch {
  readonly #member: WatchedMember;
  readonly #democracy: object;
  /** The calls of `whileLeading` that have not ended, oldest first. */
  readonly #calls = new Set<{ readonly since: number }>();
  #hasHadWork = false;
  #hasWarned = false;
  #cancel: (() => void) | undefined;

  constructor(member: WatchedMember, democracy: object) {
    this.#member = member;
    this.#democracy = democracy;
    onAbort(member.over, () => this.#cancel?.());
  }

  /** Records that the application has called `lead`, so this member never announces itself as idle. */
  noteWork(): void {
    this.#hasHadWork = true;
    this.#cancel?.();
  }

  /** Records a call of `whileLeading`, and listens for idle leaders. Returns a function to call when that call ends. */
  noteLoop(): () => void {
    const { loop, channels, over } = this.#member;
    this.noteWork();
    if (!channels.has(IDLE_CHANNEL) && !over.aborted && !worksElsewhere(this.#democracy)) {
      channels.set(IDLE_CHANNEL, (_, from) => this.#hear(from));
      loop.post({ type: "subscribe", channel: IDLE_CHANNEL });
    }
    const call = { since: loop.clock.now() };
    this.#calls.add(call);
    return () => void this.#calls.delete(call);
  }

  /** Called when the leader has changed. */
  noteLeader(): void {
    this.#cancel?.();
    this.#tellAfter(QUIET_TIME);
  }

  #tellAfter(ms: number): void {
    const { loop, roster, over } = this.#member;
    if (this.#hasHadWork || over.aborted || roster.leaderOf(undefined)?.id !== roster.self.id) return;
    this.#cancel = loop.clock.after(ms, () => {
      if (worksElsewhere(this.#democracy)) return;
      if (roster.size > 1) loop.post({ type: "send", name: IDLE_CHANNEL, channel: true, body: encodeValue(null) });
      this.#tellAfter(PERIOD);
    });
  }

  #hear(from: string): void {
    const member = this.#member;
    const [oldest] = this.#calls;
    if (this.#hasWarned || oldest === undefined || member.loop.clock.now() - oldest.since < QUIET_TIME) return;
    if (member.roster.leaderOf(undefined)?.id !== from || !member.mayLead()) return;
    this.#hasWarned = true;
    member.advise(
      `This member waits in whileLeading(), but the leader ${from} has never called that or lead(), so the work may ` +
        "run nowhere. Give eligible: false to the members without this work, or move it to a named election that " +
        "only its members enter: election(name).whileLeading(work)",
    );
  }
}
