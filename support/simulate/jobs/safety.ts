/**
 * What must never happen to a run, whatever the faults.
 *
 * @module
 */

import { CancelledRun } from "../../../src/jobs/context.ts";
import { describeRun, type History, isActive, type Run } from "./history.ts";
import { SECOND } from "./plan.ts";
import { whyNotAgain } from "./repeats.ts";
import { AFTERMATH, type Life, type Scene, seconds } from "./scene.ts";

export class Safety {
  readonly #scene: Scene;
  readonly #history: History;

  constructor(scene: Scene, history: History) {
    this.#scene = scene;
    this.#history = history;
  }

  /** Notes what the leases promise. */
  look(): void {
    for (const run of this.#history.runs) {
      if (!isActive(run) || run.context.signal.aborted) continue;
      run.promised = Math.max(run.promised, this.#scene.now + run.context.remaining());
    }
  }

  /** Judges a run that begins, before it enters the history. */
  begins(run: Run): void {
    const scene = this.#scene;
    const earlier = this.#history.runsOf(run.job);
    this.look();
    if (run.context.signal.aborted || run.context.remaining() <= 0) {
      scene.fail("stale", `${describeRun(run)} begins without a lease`);
    }
    if (scene.plan.hasFencing && !this.#history.minted.has(run.context.token)) {
      scene.fail("token", `${describeRun(run)} has the token ${run.context.token}, which was not minted`);
    }
    const objection = whyNotAgain(scene, this.#history, run);
    if (objection !== undefined) scene.fail("repeat", `${describeRun(run)} begins, though ${objection}`);
    if (scene.isFlushed) return;
    this.#checkHold(run);
    for (const other of earlier) this.#checkOverlap(run, other);
    if (earlier.length > 0) this.#checkToken(run, earlier.at(-1)!);
  }

  /** Only a cancel, the end of its member's patience, trouble with the store or a voter's restart may abort a run. */
  aborts(run: Run): void {
    const { now, plan, isFlushed, lastStartAt } = this.#scene;
    const { life, from } = run;
    if (run.context.signal.reason instanceof CancelledRun) return this.#checkCancel(run);
    // The restart of a fixed voter voids its votes, so a lease that rests on them ends before its time.
    if (plan.voters === "fixed" && now - lastStartAt < SECOND) {
      if (run.promised < now + SECOND) run.promised = now;
      return;
    }
    if (isFlushed || now >= life.closedAt + plan.patience || life.troubledAt > from - AFTERMATH) return;
    this.#scene.fail("cut-off", `${describeRun(run)} is aborted, though its member is healthy and has its store`);
  }

  resolves(life: Life): void {
    if (this.#history.runsOf("migration").some(({ result }) => result === "returned")) return;
    this.#scene.fail("unfinished", `runOnce resolves on ${life.name}, though no run has succeeded`);
  }

  #checkCancel(run: Run): void {
    const { now, plan } = this.#scene;
    run.cancelledAt = now;
    run.promised = Math.min(run.promised, now + plan.patience);
    this.#scene.count("cancelled run");
    const isMeant = this.#history.cancels.some(({ claim }) => claim.run === run);
    if (!isMeant) this.#scene.fail("cut-off", `${describeRun(run)} is ended by the cancel of another run`);
  }

  #checkOverlap(run: Run, other: Run): void {
    const { now, plan } = this.#scene;
    const { signal, remaining } = other.context;
    if (isActive(other) && !signal.aborted && remaining() > 0) {
      return this.#scene.fail("overlap", `${describeRun(run)} begins while ${describeRun(other)} has its lease`);
    }
    // A lease is given back once the work has ended or has had its patience.
    if (other.to < Infinity || now >= other.life.closedAt + plan.patience || now >= other.promised) return;
    const promise = `${describeRun(other)} was promised its lease until ${seconds(Math.floor(other.promised))}`;
    this.#scene.fail("overlap", `${describeRun(run)} begins, though ${promise}`);
  }

  #checkToken(run: Run, before: Run): void {
    const [token, last] = [run.context.token, before.context.token];
    if (token > last || (token === last && run.life === before.life)) return;
    this.#scene.fail("token", `${describeRun(run)} has the token ${token}, after ${last} of ${describeRun(before)}`);
  }

  /** A member that cannot read the commands runs the migration anyway. */
  #checkHold(run: Run): void {
    const { job, from, life } = run;
    if (job !== "migration" || from < this.#history.heldSince + SECOND || life.troubledAt > from - AFTERMATH) return;
    this.#scene.fail("paused", `${describeRun(run)} begins, though it is paused`);
  }
}
