/**
 * What has happened to the jobs of a seed, as the checks read it. Times are in virtual ms.
 *
 * @module
 */

import type { JobContext, RunInfo } from "../../../src/jobs/mod.ts";
import type { JobName } from "./plan.ts";
import { EPOCH, type Life, seconds } from "./scene.ts";
import { lastFiring, retriableIn } from "../../../src/jobs/records/firing.ts";
import { isRunning, isSameRun, type JobRecord } from "../../../src/jobs/records/record.ts";

/** One call of a job's work. */
export interface Run {
  readonly job: JobName;
  /** When the firing was due, or `null` for the `runOnce`. */
  readonly at: number | null;
  /** As the fence is told. */
  readonly isTriggered: boolean;
  readonly life: Life;
  readonly context: JobContext;
  readonly from: number;
  /** When the work ended. It stays Infinity if its member crashed. */
  to: number;
  /** The latest time that `remaining()` has promised. */
  promised: number;
  /** Set if the work came to its end before its signal aborted. */
  result?: "returned" | "threw";
  /** When a cancel aborted its signal. */
  cancelledAt?: number;
}

export type Firing = Pick<Run, "at" | "isTriggered">;

/** One swap of a job's record. `record` is undefined if it found another text. */
export interface Swap {
  readonly job: JobName;
  readonly time: number;
  readonly writer: Life;
  readonly record: JobRecord | undefined;
  /** Whether a fault of the store has hit it. */
  readonly isTroubled: boolean;
}

/** One attempt, from the write that claims it. */
export interface Claim extends Firing {
  readonly job: JobName;
  readonly time: number;
  readonly life: Life;
  readonly info: RunInfo;
  /** Undefined if the work was never called, as when the store's answer was lost. */
  run?: Run;
  /** When the record ceased to show it as running, and who wrote that. */
  endedAt: number;
  endedBy?: Life;
  outcome?: RunInfo["outcome"];
}

/** A firing that the record has listed as given up. */
export interface Ending {
  /** The id that the record gives it. */
  readonly id: string;
  /** The firing's last attempt. */
  readonly claim: Claim;
  /** The write that has first listed it. */
  readonly swap: Swap;
  /** The run of another firing that this write has claimed. */
  readonly carrier?: Claim;
  /** When the writer first read it in a record other than that claim, or Infinity. */
  readAt: number;
}

/** From an operator's call until it has settled. Without an answer, it may be stored or not. */
export interface Command {
  readonly from: number;
  to: number;
  answer?: "accepted" | "refused";
}

/** What the operator has not named is undefined until the command is accepted. */
export type Retry = Command & Partial<Firing>;

export class History {
  readonly runs: Run[] = [];
  readonly swaps: Swap[] = [];
  readonly claims: Claim[] = [];
  endings: Ending[] = [];
  readonly warnings: string[] = [];
  /** From the call of `pause` until a `resume` has resolved. */
  readonly pauses: { readonly from: number; to: number }[] = [];
  /** When the store let the writes of all members hang. */
  readonly hangsOfAllWrites: { readonly from: number; to: number }[] = [];
  /** When each `trigger` that has resolved was called. */
  readonly triggers: number[] = [];
  readonly cancels: (Command & { readonly claim: Claim })[] = [];
  readonly retries: Retry[] = [];
  /** When the pause of the `runOnce` was accepted, until `resume` is called. */
  heldSince = Infinity;
  /** The tokens that `fencing` has handed out. */
  readonly minted = new Set<number>();
  /** The members whose `runOnce` has resolved or rejected. */
  readonly settled = new Set<Life>();

  addSwap(swap: Swap): void {
    this.swaps.push(swap);
    const { job, time, writer, record } = swap;
    if (record === undefined) return;
    const info = record.last;
    const known = this.claims.findLast((claim) => isSameRun(claim.info, info));
    const latest = this.claims.findLast((claim) => claim.job === job);
    const goesBack = info === null || (known !== undefined && known !== latest);
    // A member withdraws a claim under which no work has begun.
    if (goesBack && latest?.life === writer && latest.run === undefined) {
      this.claims.splice(this.claims.indexOf(latest), 1);
      this.endings = this.endings.filter(({ carrier }) => carrier !== latest);
      if (info?.outcome === "running") known!.endedAt = Infinity;
      return;
    }
    if (info === null) return;
    if (known !== undefined && info.outcome !== "running") known.outcome = info.outcome;
    if (latest?.endedAt === Infinity && (latest !== known || info.outcome !== "running")) {
      latest.endedAt = time;
      latest.endedBy = writer;
    }
    if (known !== undefined) return this.#addEndings(swap, undefined);
    const at = info.at === null ? null : info.at - EPOCH;
    const { isTriggered } = lastFiring(record)!;
    this.claims.push({ job, at, isTriggered, time, life: writer, info, endedAt: Infinity });
    this.#addEndings(swap, this.claims.at(-1));
  }

  #addEndings(swap: Swap, carrier: Claim | undefined): void {
    for (const { id, at, attempt, isTriggered, isCancelled } of retriableIn(swap.record)) {
      if (isCancelled || this.endings.some((ending) => ending.id === id)) continue;
      const claim = this.claimsOf({ at: at - EPOCH, isTriggered }).findLast(({ info }) => info.attempt === attempt)!;
      this.endings.push({ id, claim, swap, carrier, readAt: Infinity });
    }
  }

  /** Notes that a member has got the store's answer to a read of a job's record. */
  addRead(reader: Life, record: JobRecord, time: number): void {
    const ids = retriableIn(record).map(({ id }) => id);
    for (const ending of this.endings) {
      if (ending.swap.writer !== reader || !ids.includes(ending.id)) continue;
      const isOwnClaim = isRunning(record) && isSameRun(record.last, ending.carrier?.info ?? null);
      if (!isOwnClaim) ending.readAt = Math.min(ending.readAt, time);
    }
  }

  addRun(run: Run): void {
    this.runs.push(run);
    const claim = this.claimFor(run);
    if (claim !== undefined) claim.run = run;
  }

  /** Returns the claim of a run that begins. */
  claimFor(run: Run): Claim | undefined {
    return this.claimsOf(run).findLast(({ life }) => life === run.life);
  }

  claimsOf(firing: Firing): Claim[] {
    return this.claims.filter((claim) => isSameFiring(claim, firing));
  }

  /** Returns the retries that may have taken a firing. */
  retriesOf(firing: Firing): Retry[] {
    return this.retries.filter(({ at = firing.at, isTriggered = firing.isTriggered, answer }) =>
      answer !== "refused" && isSameFiring({ at, isTriggered }, firing)
    );
  }

  /** Returns the cancels that may have taken an attempt. */
  cancelsOf(claim: Claim): Command[] {
    return this.cancels.filter((cancel) => cancel.claim === claim && cancel.answer !== "refused");
  }

  /** Returns the scheduled firings before that of the last run, and the triggered ones. */
  firings(period: number): Firing[] {
    const { since } = this.swapsOf("tick").find(({ record }) => record !== undefined)!.record!.plan!;
    const [first, last] = [(Math.floor((since - EPOCH) / period) + 1) * period, this.runsOf("tick").at(-1)!.at!];
    const firings: Firing[] = this.claims.filter((claim) => claim.isTriggered && this.claimsOf(claim)[0] === claim);
    for (let at = first; at < last; at += period) firings.push({ at, isTriggered: false });
    return firings;
  }

  /** Returns the last attempt of each firing that has begun, does not run, and is not done. */
  unfinished(): Claim[] {
    return this.claims.filter((claim) => {
      const all = this.claimsOf(claim);
      return claim.at !== null && claim.endedAt < Infinity && claim === all.at(-1) && !all.some(isDone);
    });
  }

  wasPaused(time: number, margin: number): boolean {
    return this.pauses.some(({ from, to }) => time >= from - margin && time <= to + margin);
  }

  runsOf(job: JobName): Run[] {
    return this.runs.filter((run) => run.job === job);
  }

  swapsOf(job: JobName): Swap[] {
    return this.swaps.filter((swap) => swap.job === job);
  }
}

/** Whether the work is going on. */
export function isActive({ to, life }: Run): boolean {
  return to === Infinity && life.crashedAt === Infinity;
}

export function isDone({ run }: Claim): boolean {
  return run?.result === "returned";
}

export function describeFiring({ at, isTriggered }: Firing): string {
  return at === null ? "the migration" : `the ${isTriggered ? "triggered " : ""}firing of ${seconds(at)}`;
}

export function isSameFiring(one: Firing, other: Firing): boolean {
  return one.at === other.at && one.isTriggered === other.isTriggered;
}

export function describeRun({ job, at, life }: Run): string {
  return `${job}${at === null ? "" : ` ${seconds(at)}`} on ${life.name}`;
}
