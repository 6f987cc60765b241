/**
 * Follows the commands in one store, for all of a member's schedules there. One member of the cluster polls, and tells the
 * others what it found. A message never gives a command. It only makes a member read, or spares it a read.
 *
 * @module
 */

import { JobError } from "../base/errors.ts";
import type { JobHost } from "../host/job_host.ts";
import type { Witness } from "../host/witness.ts";
import { StoreCalls } from "./calls.ts";
import { type Commands, CommandStore, type Control, serialOf } from "./commands.ts";
import type { Job } from "./job.ts";

/** The default time between two polls, in ms. */
export const COMMAND_POLL = 24_000;
/** The other members poll up to this many ms later than the one that polled last, unless they hear from it. */
const POLL_LAG = 800;
/** Commands that were last confirmed this many ms ago are read before anything is decided. A slow poll takes less. */
const COMMANDS_STALE = 35_000;
/** The least time between two reads that messages cause, in ms. */
const HEARD_GAP = 250;

/** What a member tells its peers of commands. */
export interface CommandNews {
  readonly serial: number;
  /** Set after a poll: "" for the member's own store, and for any other the name of a job in it. */
  readonly store?: string;
}

/** One member's view of the commands in one store. */
export class CommandWatch {
  readonly #host: JobHost;
  readonly #witness: Witness;
  readonly #tell: (news: CommandNews) => void;
  readonly #jobs = new Map<string, { readonly job: Job; readonly poll: number; control?: Control }>();
  /** The triggers whose confirmation is being written. */
  readonly #confirming = new Set<string>();
  #latest: Commands | undefined;
  /** When this member sent its last read that was answered, and when a read last confirmed `#latest`, in monotonic ms. */
  #readAt = -Infinity;
  #confirmedAt = -Infinity;
  #reading: { readonly sentAt: number; readonly done: Promise<void> } | undefined;
  #poll = Infinity;
  #timer: { readonly at: number; readonly isPoll: boolean; cancel(): void } | undefined;
  #warning: string | undefined;

  constructor(host: JobHost, witness: Witness, tell: (news: CommandNews) => void) {
    this.#host = host;
    this.#witness = witness;
    this.#tell = tell;
  }

  /** Follows the commands to a job, at least every `poll` ms. */
  add(job: Job, poll: number): void {
    this.#jobs.set(job.name, { job, poll });
    if (poll >= this.#poll) return;
    this.#poll = poll;
    this.#plan(poll);
  }

  /** Returns whether any job is left. */
  delete(job: Job): boolean {
    if (this.#jobs.get(job.name)?.job === job) this.#jobs.delete(job.name);
    if (this.#jobs.size === 0) this.#timer?.cancel();
    return this.#jobs.size > 0;
  }

  /** Returns what is known to be asked of a job. */
  controlOf(name: string): Control {
    return this.#jobs.get(name)?.control ?? {};
  }

  /** Resolves once the job's control is known, and fit to decide on its known record. Rejects when the job ends. */
  async prepare(job: Job): Promise<void> {
    const { name, calls, signal, store } = job;
    const { clock } = this.#host;
    // The store may be away. The job's own calls then show that, and move the job to another member.
    if (this.#latest !== undefined && clock.now() - this.#confirmedAt > COMMANDS_STALE) {
      await this.refresh(clock.now() - COMMANDS_STALE).catch(() => {});
    }
    for (;;) {
      signal.throwIfAborted();
      const own = this.#jobs.get(name)!;
      const { record, seenAt } = store.known!;
      // An older member drops the record's `trigger`, so only later commands show that this one is still to run.
      const isTriggered = own.control?.trigger !== undefined && own.control.trigger !== record?.trigger;
      if (this.#latest === undefined || (isTriggered && this.#readAt < seenAt)) {
        await calls.persist(signal, () => this.refresh(isTriggered ? seenAt : -Infinity, calls));
      } else if (own.control === undefined) {
        const latest = this.#latest;
        const control = await calls.persist(signal, () => this.#storeOn(calls).controlOf(name, latest, signal));
        if (latest === this.#latest) own.control = control;
      } else return;
    }
  }

  /** Resolves once a read has been answered that was sent at the monotonic time `since` or later. */
  async refresh(since: number, calls: StoreCalls = new StoreCalls(this.#host, this.#witness)): Promise<void> {
    while (this.#reading !== undefined) {
      const { sentAt, done } = this.#reading;
      if (sentAt > since) return await done;
      await done.catch(() => {});
    }
    const sentAt = this.#host.clock.now();
    const done = this.#read(calls, sentAt).finally(() => this.#reading = undefined);
    this.#reading = { sentAt, done };
    await done;
  }

  /** Records that a trigger's run has begun. */
  confirm(name: string, trigger: number): void {
    const { clock, over } = this.#host;
    if (this.#confirming.has(name)) return;
    this.#confirming.add(name);
    const without = (control: Control): Control | undefined =>
      control.trigger === trigger ? { ...control, trigger: undefined } : undefined;
    this.#storeOn(new StoreCalls(this.#host, this.#witness)).change(name, clock.wall(), without, over)
      .then(() => this.refresh(clock.now()))
      // The job's leader tries again as long as the trigger is there.
      .catch(() => {})
      .finally(() => this.#confirming.delete(name));
  }

  /** Takes what the member `from` tells. */
  hear({ serial, store }: CommandNews, from: string): void {
    const { clock } = this.#host;
    const isOurs = store === "" ? this.#witness === this.#host.store : store === undefined || this.#jobs.has(store);
    if (!isOurs || this.#latest === undefined) return;
    if (serial !== serialOf(this.#latest)) {
      const wait = Math.max(0, this.#readAt + HEARD_GAP - clock.now());
      if (clock.now() + wait < (this.#timer?.at ?? Infinity)) this.#plan(wait, false);
    } else if (store !== undefined && [...this.#jobs.values()].some(({ job }) => job.leader() === from)) {
      this.#confirmedAt = clock.now();
      // A read that an earlier message has asked for stays.
      if (this.#timer?.isPoll) this.#plan(this.#poll + this.#lag());
    }
  }

  #lag(): number {
    return POLL_LAG * (1 + 2 * this.#host.clock.jitter()) / 3;
  }

  #plan(ms: number, isPoll = true): void {
    const { clock, isFake, store } = this.#host;
    this.#timer?.cancel();
    // Nothing but the fake itself reaches its own store, and a test may let years pass.
    if (this.#jobs.size === 0 || (isFake && this.#witness === store)) return;
    const cancel = clock.after(ms, () => {
      this.#plan(this.#poll + (isPoll ? 0 : this.#lag()));
      this.refresh(clock.now() - (isPoll ? this.#poll : 0)).then(() => isPoll && this.#tellOfPoll(), () => {});
    });
    this.#timer = { at: clock.now() + ms, isPoll, cancel };
  }

  #tellOfPoll(): void {
    const store = this.#witness === this.#host.store ? "" : this.#jobs.keys().next().value;
    if (store !== undefined) this.#tell({ serial: serialOf(this.#latest!), store });
  }

  async #read(calls: StoreCalls, sentAt: number): Promise<void> {
    const before = this.#latest;
    const latest = await this.#storeOn(calls).read(this.#host.over, before).catch((error) => {
      // Without the commands, a job that is paused could run.
      if (!(error instanceof JobError) || before === undefined) throw error;
      if (error.message !== this.#warning) this.#host.warn(`Jobs take no commands. ${this.#warning = error.message}`);
      return before;
    });
    this.#readAt = this.#confirmedAt = sentAt;
    if (before !== undefined && serialOf(latest) === serialOf(before)) return;
    this.#latest = latest;
    if (before === undefined) return;
    const changed = new Map(
      latest.entries.filter(({ serial }) => serial > serialOf(before)).map((each) => [each.name, each]),
    );
    for (const own of this.#jobs.values()) {
      const entry = changed.get(own.job.name);
      if (entry === undefined && latest.moved <= serialOf(before)) continue;
      own.control = entry;
      // The job may have been removed.
      own.job.store.isDoubtful = true;
      own.job.wake();
    }
  }

  #storeOn(calls: StoreCalls): CommandStore {
    return new CommandStore(calls, this.#host.settings.cluster);
  }
}
