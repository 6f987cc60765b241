/**
 * Lists and controls the jobs of a cluster, through a member or through its store alone.
 *
 * @module
 */

import type { Democracy } from "../../api/democracy.ts";
import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { closestTo } from "../../base/closest.ts";
import { describe } from "../../base/errors.ts";
import { BOUNDS } from "../../base/limits.ts";
import { isPrintable } from "../../base/printable.ts";
import { JOB_PREFIX } from "../../core/message/job_prefix.ts";
import { textBytes } from "../../core/message/size.ts";
import { requireRuntime } from "../../base/runtime.ts";
import { type JobHost, jobHostOf } from "../job_host.ts";
import type { Witness } from "../../contracts/witness.ts";
import { CommandStore, type Control, type ControlChange, retriesToKeep, versionOf } from "../records/commands.ts";
import type { JobAdmin, JobAdminOptions } from "./controls.ts";
import { lastRunOf, type Retriable, roomForRetries } from "../records/firing.ts";
import { AdminError, checkRetryIsKept, firingToRetry, startsToDismiss, timeIn } from "./refusals.ts";
import { Checks } from "../../base/checks.ts";
import { cancelFiring, type Cancellation, type CancelTarget } from "./cancel.ts";
import { type Caller, StoreClient } from "../records/client.ts";
import { clearHistory, readHistory } from "../records/history.ts";
import { type JobListing, listJobs, readRecord } from "./listing.ts";
import { operate, OPERATOR } from "./operation.ts";
import { type Caveat, pauseCaveat, retryCaveat, triggerCaveat } from "../rules/caveats.ts";
import { statusFrom } from "../rules/job_status.ts";
import { addName, dropName, readNames } from "../records/names.ts";
import { MemberJobs } from "../member/member_jobs.ts";
import { passedBy, withPause } from "../rules/pauses.ts";
import {
  formatJob,
  isFinished,
  isRunning,
  jobKey,
  type JobRecord,
  parseJob,
  type RunInfo,
  unlessRemoved,
} from "../records/record.ts";
import { type Declared, declaredBy, type GivenUpFiring } from "../status.ts";

/**
 * Returns the controls of a cluster's jobs.
 *
 * @param source A member, whose witness and whose jobs' stores are used. Or a cluster's name and its store.
 * @returns The controls.
 * @throws {TypeError | RangeError} If `source` is invalid.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { jobAdmin, schedule } from "@polis/democracy/jobs";
 * import { local } from "@polis/democracy/witness";
 *
 * await using democracy = new Democracy(local("reports"));
 * schedule(democracy, "report", "0 3 * * *", () => console.log("Reporting"));
 * const admin = jobAdmin(democracy);
 * await admin.trigger("report");
 * console.log(await admin.list());
 * ```
 */
export function jobAdmin(source: Democracy | JobAdminOptions): JobAdmin {
  const admin = new Admin(source);
  return {
    list: async () => (await admin.list()).jobs,
    history: (name) => admin.history(name),
    trigger: async (name) => void await admin.trigger(name),
    pause: async (name) => void await admin.pause(name),
    resume: async (name) => void await admin.resume(name),
    cancel: async (name, run) => (await admin.cancel(name, run)).run,
    retry: async (name, options) => (await admin.retry(name, options)).firing,
    dismiss: (name) => admin.dismiss(name),
    remove: (name, options) => admin.remove(name, options?.force === true),
  };
}

/** A job, and the store that has it. A job that a member has only just declared has no record. */
interface Found {
  readonly client: StoreClient;
  readonly record: JobRecord | undefined;
}

/** Returns a job's next control, or undefined to leave it. It is called again after each conflicting write. */
type Change = (control: Control, found: Found) => Control | Promise<Control | undefined>;

/** The methods of {@linkcode JobAdmin}. For the receipts of the command line and the page, some add a `Caveat`. */
export class Admin {
  readonly #host: JobHost | undefined;
  readonly #cluster: string;
  readonly #store: Witness | undefined;

  constructor(source: Democracy | JobAdminOptions) {
    requireRuntime("control jobs");
    const host = this.#host = jobHostOf(source);
    const { cluster, store } = host === undefined
      ? Object(source)
      : { cluster: host.settings.cluster, store: host.store };
    if (host === undefined && (typeof store?.read !== "function" || typeof store.swap !== "function")) {
      throw new TypeError(
        'Cannot control jobs: give a Democracy, or { cluster, store } with a "store" such as postgres(url)',
      );
    }
    this.#cluster = new Checks("control jobs").text("cluster", cluster, BOUNDS.maxNameBytes);
    this.#store = store?.jobs ?? store;
  }

  list(): Promise<JobListing> {
    return operate("list the jobs", async () => {
      const jobs = new Map([...this.#declared()].map(([name, job]) => [name, job.status()]));
      const declared = new Set(jobs.keys());
      const isDeclared = (name: string): boolean => declared.has(name) || this.#host?.isLed(JOB_PREFIX + name) === true;
      const listings: JobListing[] = [];
      for (const client of this.#stores()) {
        const listing = await listJobs(client, this.#cluster, () => this.#now(), OPERATOR, isDeclared);
        listings.push(listing);
        for (const job of listing.jobs) {
          // A job's name is listed before its record is written. An empty status must not replace that of a declared
          // job.
          if (job.pattern !== null || job.last !== null || !jobs.has(job.name)) jobs.set(job.name, job);
        }
      }
      return {
        jobs: [...jobs.values()].sort((one, other) => one.name < other.name ? -1 : 1),
        log: () =>
          operate("read the commands", async () => (await Promise.all(listings.map(({ log }) => log()))).flat()),
      };
    });
  }

  history(name: string): Promise<RunInfo[]> {
    return operate(`read the history of the job ${describe(name)}`, async () => {
      const { client, record } = await this.#find(name);
      return await readHistory(client, this.#cluster, name, lastRunOf(record), OPERATOR);
    });
  }

  cancel(name: string, meant: { readonly startedAt: number } | undefined): Promise<Cancellation> {
    return operate(`cancel the run of the job ${describe(name)}`, async (writer) => {
      if (meant !== undefined && !Number.isFinite(meant?.startedAt)) {
        throw new AdminError("refused", `the run must be an object with "startedAt" in ms, got ${describe(meant)}`);
      }
      const { client } = await this.#find(name);
      const target: CancelTarget = {
        client,
        cluster: this.#cluster,
        name,
        writer,
        now: () => this.#now(),
        command: (verb, change) => this.#change(client, verb, name, writer, change),
      };
      return await cancelFiring(target, meant);
    });
  }

  retry(name: string, options: unknown = {}): Promise<{ readonly firing: GivenUpFiring; readonly caveat?: Caveat }> {
    return operate(`retry the job ${describe(name)}`, async (writer) => {
      const at = timeIn(options);
      let firing: Retriable | undefined;
      let caveat: Caveat | undefined;
      /** The store to which this call has added the retry. Undefined if the retry was among the commands already. */
      let changed: StoreClient | undefined;
      await this.#command("retry", name, writer, async (control, { client }) => {
        const record = await readRecord(client, this.#cluster, name, OPERATOR);
        const room = roomForRetries(client.witness);
        // The firing is chosen only in the first try. A swap whose answer was lost may have been stored and even
        // carried out, and choosing again would then retry a second firing.
        const { id } = firing ??= firingToRetry(record, at, control, room);
        if (!control.retries?.includes(id)) changed = client;
        caveat = retryCaveat(statusFrom(name, record, control), changed === undefined);
        const others = retriesToKeep(control, record).filter((other) => other !== id);
        if (others.length >= room) {
          throw new AdminError("refused", `${others.length} retries have yet to run`);
        }
        return { ...control, retries: [...others, id] };
      });
      if (changed !== undefined) {
        const record = await readRecord(changed, this.#cluster, name, OPERATOR);
        checkRetryIsKept(record, firing!, roomForRetries(changed.witness));
      }
      return { firing: { at: firing!.at, isTriggered: firing!.isTriggered, isRetried: true }, caveat };
    });
  }

  async trigger(name: string): Promise<Caveat | undefined> {
    let trigger: number | undefined;
    let caveat: Caveat | undefined;
    await this.#give("trigger", name, async (control, { client }) => {
      const now = this.#now();
      const record = await readRecord(client, this.#cluster, name, OPERATOR);
      const latest = Math.max(control.trigger ?? control.lastTrigger ?? 0, record?.trigger ?? 0);
      trigger ??= Math.max(now, latest + 1);
      if (latest !== trigger) caveat = triggerCaveat(statusFrom(name, record, control));
      // An earlier try whose answer was lost may have stored this trigger, and it may even have run. It is not added
      // twice.
      return latest >= trigger
        ? undefined
        : { ...control, trigger, lastTrigger: trigger, exempt: control.isPaused && trigger };
    });
    return caveat;
  }

  /**
   * `pause` and `resume` write even if the stored state already matches. The store may have lost an opposite command
   * that members still remember and would restore.
   */
  async pause(name: string): Promise<Caveat | undefined> {
    let caveat: Caveat | undefined;
    await this.#give("pause", name, async (control, { client, record }) => {
      // A trigger leaves the commands only after its run has begun, so it is compared with a record that is read later.
      const latest = control.trigger === undefined ? record : await readRecord(client, this.#cluster, name, OPERATOR);
      caveat = pauseCaveat(statusFrom(name, latest, control));
      return withPause(control, this.#now(), passedBy(record, control));
    });
    return caveat;
  }

  async resume(name: string): Promise<Caveat | undefined> {
    let caveat: Caveat | undefined = "idle";
    await this.#give("resume", name, (control) => {
      if (!control.isPaused) return control;
      caveat = undefined;
      return { ...control, isPaused: undefined, exempt: undefined, resumedAt: this.#now() };
    });
    return caveat;
  }

  dismiss(name: string): Promise<void> {
    return this.#give("dismiss", name, (control, { record }) => ({ ...control, dismissed: startsToDismiss(record) }));
  }

  #give(verb: string, name: string, change: Change): Promise<void> {
    return operate(`${verb} the job ${describe(name)}`, (writer) => this.#command(verb, name, writer, change));
  }

  async #command(verb: string, name: string, writer: Caller, change: Change): Promise<void> {
    const { client, record } = await this.#find(name);
    const isSchedule = record === undefined ? this.#declared().get(name)?.status().pattern : record.plan;
    const suitsOnce = verb === "resume" || (verb === "pause" && !isFinished(record));
    if (!isSchedule && !suitsOnce) {
      throw new AdminError(
        "refused",
        `it has no schedule. ${
          isFinished(record)
            ? "To let a job of runOnce run again, remove it"
            : "A job of runOnce runs again at its next call"
        }`,
      );
    }
    // A paused `runOnce` never writes its record. Its name is listed here, so that other processes can find and resume
    // it.
    if (!isSchedule && record === undefined) await addName(client, this.#cluster, name, OPERATOR);
    await this.#change(client, verb, name, writer, (control) => change(control, { client, record }));
  }

  remove(name: string, force: boolean): Promise<void> {
    const cluster = this.#cluster;
    return operate(`remove the job ${describe(name)}`, async (writer) => {
      const { client } = await this.#find(name);
      const key = jobKey(cluster, name);
      await client.update(key, (text) => {
        const record = text === undefined ? undefined : parseJob(text, key);
        if (isRunning(record) && !force) {
          const runner = describe(record!.last!.runner);
          throw new AdminError(
            "refused",
            `it is running on ${runner}. If that member is gone for good, remove it with "force"`,
          );
        }
        return record && formatJob(tombstoneOf(record, this.#now()));
      }, writer);
      await clearHistory(client, cluster, name, writer);
      await this.#change(client, "remove", name, writer, () => ({}));
      // The name is dropped last, so that a removal that fails halfway can still find the job when it is repeated.
      await client.sharedWrites.run(() => dropName(client, cluster, name, writer));
      const declared = this.#host && MemberJobs.of(this.#host).declared;
      if (declared?.get(name)?.isActive() === false) declared.delete(name);
      // A member that still declares the job may have written a new record while the name was still listed. The name
      // was dropped since, so it is added back.
      if (unlessRemoved(await readRecord(client, cluster, name, OPERATOR))) {
        await addName(client, cluster, name, OPERATOR);
      }
    });
  }

  async #change(client: StoreClient, verb: string, name: string, writer: Caller, next: ControlChange): Promise<void> {
    const command = { name, verb, at: this.#now() };
    const change: ControlChange = async (before) => {
      const control = await next(before);
      return control && { ...control, command };
    };
    const news = this.#host && MemberJobs.of(this.#host).news;
    const watch = news?.watchOf(client.witness);
    const commands = new CommandStore(client, this.#cluster);
    const version = watch === undefined
      ? versionOf(await client.sharedWrites.run(() => commands.change(name, change, writer)))
      : await watch.change(name, change, writer);
    news?.announce(version);
    // A schedule that this member has declared during the write may have read the commands before the change.
    if (watch === undefined) await news?.watchOf(client.witness)?.reread();
  }

  async #find(name: string): Promise<Found> {
    if (typeof name !== "string") throw new TypeError(`The name of a job must be a string, got ${describe(name)}`);
    const declared = this.#declared().get(name);
    const stores = declared === undefined ? this.#stores() : [this.#clientOf(declared.store)];
    if (stores.length === 0) {
      throw new AdminError(
        "unknown",
        "this member has no witness and no job with a store. Use jobAdmin({ cluster, store })",
      );
    }
    const mayExist = isPrintable(name) && textBytes(name) <= BOUNDS.maxJobBytes;
    for (const client of mayExist ? stores : []) {
      const record = unlessRemoved(await readRecord(client, this.#cluster, name, OPERATOR));
      if (record !== undefined || declared !== undefined) return { client, record };
    }
    const names = [...this.#declared().keys()];
    for (const client of stores) {
      const listed = await readNames(client, this.#cluster, OPERATOR);
      if (listed.includes(name)) return { client, record: undefined };
      for (const each of listed) names.push(each);
    }
    const closest = closestTo(name, names);
    const hint = closest === undefined ? "" : `. Did you mean ${describe(closest)}?`;
    throw new AdminError(
      "unknown",
      `the cluster ${describe(this.#cluster)} has ${names.length > 0 ? "no such job" : "no jobs"}${hint}`,
    );
  }

  #declared(): Map<string, Declared> {
    const jobs = this.#host === undefined ? [] : [...declaredBy(this.#host)];
    return new Map(jobs.filter(([, job]) => job.isActive()));
  }

  #stores(): StoreClient[] {
    const declared = this.#host === undefined ? [] : [...declaredBy(this.#host).values()];
    const stores = new Set([this.#store, ...declared.map(({ store }) => store)]);
    return [...stores].filter((store) => store !== undefined).map((store) => this.#clientOf(store));
  }

  #clientOf(store: Witness): StoreClient {
    return this.#host === undefined ? StoreClient.withoutMember(store) : MemberJobs.of(this.#host).clientOf(store);
  }

  #now(): number {
    return Math.floor((this.#host?.clock ?? SYSTEM_CLOCK).wall());
  }
}

/**
 * Returns the record that marks a job as removed, since a store cannot delete a key. A schedule keeps its `plan`,
 * because a record without a plan is that of a `runOnce`.
 */
function tombstoneOf({ plan, last, floor, reported, isRemoved, removedAt = 0 }: JobRecord, now: number): JobRecord {
  return {
    plan: plan && { ...plan, since: now },
    last: null,
    failures: 0,
    reported: isRemoved ? reported : plan?.since,
    removedAt: Math.max(now, removedAt + 1),
    floor: last?.token ?? floor,
    isRemoved: true,
  };
}
