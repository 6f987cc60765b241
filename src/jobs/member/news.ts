/**
 * What the jobs of one member tell those of its peers, so that only one member has to ask the store: the records that
 * its schedules have written, and whether there are new commands. A message that is lost costs the peers a read.
 *
 * @module
 */

import { warnOnceTo } from "../../base/log/warning_limiter.ts";
import type { ElectionHandle } from "../../host/election_handle.ts";
import type { JobHost } from "../job_host.ts";
import type { Witness } from "../../contracts/witness.ts";
import { type CommandNews, CommandWatch, type WatchedJob } from "./command_watch.ts";
import { isText, isWhole, listOf, optional, shaped } from "../records/format.ts";
import { PeerClocks } from "./peer_clocks.ts";
import { sleep } from "../../base/waits.ts";

/**
 * The delays before news is sent, in ms. `first` is how long written records are collected, so that the claim and the
 * outcome of a short run share one message. `between` is the pause before each further message.
 */
const NEWS_PACE = { first: 300, between: 25 } as const;
/**
 * A message takes no more records once they exceed this many characters. A long message is split into many datagrams,
 * and is lost if any one of them is.
 */
const NEWS_SIZE = 4000;
/** A new command is announced three times, since messages can be lost. These are the pauses before each time, in ms. */
const COMMAND_REPEATS = [0, 200, 300] as const;
/** More stores than this get a warning, because the application probably creates a store object for each job. */
const USUAL_STORES = 3;

/** What `JobNews` needs of a schedule. */
interface FollowedJob extends WatchedJob {
  onStored: (() => void) | undefined;
  onEnd: (() => void) | undefined;
  enter(): ElectionHandle;
}

/** Sends and receives the messages of one member's jobs, and owns the member's `CommandWatch` for each store. */
export class JobNews {
  readonly clocks: PeerClocks;
  readonly #host: JobHost;
  readonly #jobs = new Map<string, FollowedJob>();
  readonly #watches = new Map<Witness, CommandWatch>();
  /** The written records that have yet to be sent to the peers, by the job's name. */
  readonly #untold = new Map<string, string>();
  readonly #warnOnce: (text: string) => void;

  constructor(host: JobHost) {
    this.#host = host;
    this.#warnOnce = warnOnceTo(host.log);
    this.clocks = new PeerClocks(host);
    host.subscribe((value, from) => this.#hear(Object(value), from));
    host.onAdvance = () => this.#watches.forEach((watch) => void watch.reread());
  }

  /**
   * Exchanges a schedule's records with the peers until the schedule ends. Returns the watch that follows its commands.
   */
  follow(job: FollowedJob, poll: number): CommandWatch {
    const { name } = job;
    const watch = this.watch(job, poll);
    if (this.#watches.size > USUAL_STORES) {
      this.#warnOnce(
        'Many schedules have a "store" object of their own, and each is polled. Create one, and give it to all',
      );
    }
    this.#jobs.set(name, job);
    job.onStored = () => this.#tell(name, job.store.known!.text!);
    job.onEnd = () => {
      this.#jobs.delete(name);
      this.unwatch(job);
    };
    if (job.signal.aborted) job.onEnd();
    return watch;
  }

  /** Follows the commands to a job until `unwatch`. */
  watch(job: WatchedJob, poll: number): CommandWatch {
    const host = this.#host;
    const store = job.client.witness;
    const watch = this.#watches.get(store) ??
      new CommandWatch(host, job.client, (commands) => host.publish({ commands }));
    this.#watches.set(store, watch);
    watch.add(job, poll);
    return watch;
  }

  /**
   * Stops following a job's commands. A store's watch ends with its last job, so the store is neither polled nor kept.
   */
  unwatch(job: WatchedJob): void {
    const store = job.client.witness;
    if (!this.#watches.get(store)?.delete(job)) this.#watches.delete(store);
  }

  /** Returns the watch of the commands in a store, if this member follows a job there. */
  watchOf(store: Witness): CommandWatch | undefined {
    return this.#watches.get(store);
  }

  /** Returns the known leaders of the schedules in a store. */
  leadersIn(store: Witness): string[] {
    return [...this.#jobs.values()].filter(({ client }) => client.witness === store).flatMap((job) =>
      job.leader() ?? []
    );
  }

  /** Tells the peers of a command. */
  announce(version: number): void {
    const { clock, over, publish, roster } = this.#host;
    const repeat = async (): Promise<void> => {
      for (const ms of COMMAND_REPEATS) {
        if (ms > 0) await sleep(ms, over, clock);
        publish({ commands: { version } });
      }
    };
    if (roster.size > 1) void repeat();
  }

  #tell(name: string, text: string): void {
    if (this.#host.roster.size === 1) return;
    const isIdle = this.#untold.size === 0;
    this.#untold.set(name, text);
    if (isIdle) void this.#send();
  }

  async #send(): Promise<void> {
    const { clock, over, publish } = this.#host;
    for (let ms: number = NEWS_PACE.first; this.#untold.size > 0; ms = NEWS_PACE.between) {
      await sleep(ms, over, clock);
      const records: [name: string, text: string][] = [];
      let size = 0;
      for (const [name, text] of this.#untold) {
        records.push([name, text]);
        this.#untold.delete(name);
        if ((size += text.length) > NEWS_SIZE) break;
      }
      publish({ records });
    }
  }

  #hear({ records, commands, clock }: Record<string, unknown>, from: string): void {
    if (this.clocks.hear(Object(clock), from)) {
      for (const job of this.#jobs.values()) if (job.leader() === from) job.wake();
    }
    if (shaped({ version: isWhole, store: optional(isText) })(commands)) {
      for (const watch of this.#watches.values()) watch.hear(commands as CommandNews, from);
    }
    if (!listOf(listOf(isText))(records)) return;
    for (const [name = "", text = ""] of records as string[][]) {
      const job = this.#jobs.get(name);
      // A record is accepted only from the job's leader, and not while this member runs the job itself.
      if (job === undefined || job.current !== undefined || job.leader() !== from) continue;
      try {
        if (job.store.hear(text, job.enter().leader()!.token)) job.wake();
      } catch {
        // The text cannot be parsed. If the store really holds it, the next read reports the error.
      }
    }
  }
}
