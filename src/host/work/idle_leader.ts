/**
 * Warns of work that never runs, because the default election was won by a member that has none. Such a leader says so
 * on a channel, so a cluster whose leader has work sends nothing. No lead moves: the leader may work through events.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { Clock } from "../../base/clock.ts";
import type { LoopCommand } from "../../ipc/protocol.ts";
import { encodeValue } from "../../wire/value.ts";
import type { Roster } from "../roster.ts";
import { worksElsewhere } from "./works_elsewhere.ts";

/** Members that have not subscribed, as those of 0.4.0, drop its messages in silence. */
const IDLE_CHANNEL = "@polis/democracy/idle-leader";
/** How long both the lead and the wait must have lasted, in ms. */
const QUIET_TIME = 30_000;
/** The ms between two messages, for members that have lost one or began to wait later. */
const PERIOD = 10_000;

/** What the watch needs of its member. */
interface WatchedMember {
  readonly host: { readonly clock: Clock; post(command: LoopCommand): void };
  readonly roster: Roster;
  readonly over: AbortSignal;
  readonly channels: Map<string, (body: Uint8Array, from: string) => void>;
  mayLead(): boolean;
  advise(text: string): void;
}

/** One member's part, both as the leader and as one that waits. */
export class IdleLeaderWatch {
  readonly #member: WatchedMember;
  readonly #democracy: object;
  /** The calls of `whileLeading` that have not ended, oldest first. */
  readonly #loops = new Set<{ readonly since: number }>();
  #hasHadWork = false;
  #hasWarned = false;
  #cancel: (() => void) | undefined;

  constructor(member: WatchedMember, democracy: object) {
    this.#member = member;
    this.#democracy = democracy;
    onAbort(member.over, () => this.#cancel?.());
  }

  /** Called for each `lead`. */
  noteWork(): void {
    this.#hasHadWork = true;
    this.#cancel?.();
  }

  /** Called for each `whileLeading`. Returns a function to call at its end. */
  noteLoop(): () => void {
    const { host, channels, over } = this.#member;
    this.noteWork();
    if (!channels.has(IDLE_CHANNEL) && !over.aborted) {
      channels.set(IDLE_CHANNEL, (_, from) => this.#hear(from));
      host.post({ type: "subscribe", channel: IDLE_CHANNEL });
    }
    const loop = { since: host.clock.now() };
    this.#loops.add(loop);
    return () => void this.#loops.delete(loop);
  }

  /** Called when the leader has changed. */
  noteLeader(): void {
    this.#cancel?.();
    this.#tellAfter(QUIET_TIME);
  }

  #tellAfter(ms: number): void {
    const { host, roster, over } = this.#member;
    if (this.#hasHadWork || over.aborted || roster.leaderOf(undefined)?.id !== roster.self.id) return;
    this.#cancel = host.clock.after(ms, () => {
      if (worksElsewhere(this.#democracy)) return;
      if (roster.size > 1) host.post({ type: "send", name: IDLE_CHANNEL, channel: true, body: encodeValue(null) });
      this.#tellAfter(PERIOD);
    });
  }

  #hear(from: string): void {
    const member = this.#member;
    const [oldest] = this.#loops;
    if (this.#hasWarned || oldest === undefined || member.host.clock.now() - oldest.since < QUIET_TIME) return;
    if (member.roster.leaderOf(undefined)?.id !== from || !member.mayLead()) return;
    this.#hasWarned = true;
    member.advise(
      `This member waits in whileLeading(), but the leader ${from} has never called that or lead(), so the work may ` +
        "run nowhere. Give eligible: false to the members without this work, or move it to a named election that " +
        "only its members enter: election(name).whileLeading(work)",
    );
  }
}
