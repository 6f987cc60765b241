/**
 * An operator who commands both jobs through any member until the faults end, and afterwards retries what is unfinished.
 *
 * @module
 */

import { AdminError } from "../../../src/jobs/admin/refusals.ts";
import { type JobAdmin, jobAdmin } from "../../../src/jobs/mod.ts";
import { type Claim, type Command, describeFiring, type History, isActive, isDone, type Retry } from "./history.ts";
import type { Members } from "./members.ts";
import { type JobName, SECOND } from "./plan.ts";
import { COMMAND_DELAY } from "./progress.ts";
import { EPOCH, type Scene, seconds } from "./scene.ts";

/** How many unfinished firings are retried in the end, and of how many of the latest. A record lists 16. */
const REPAIRS = { count: 3, among: 8 } as const;
/** An operator with at most this many ms between commands also watches for claims to cancel. */
const BUSY_PACE = 2 * SECOND;

export class Operator {
  /** Whether the last command has had the time to arrive. */
  isDone = false;
  readonly #scene: Scene;
  readonly #members: Members;
  readonly #history: History;

  constructor(scene: Scene, members: Members, history: History) {
    this.#scene = scene;
    this.#members = members;
    this.#history = history;
  }

  async work(): Promise<void> {
    const scene = this.#scene;
    const random = scene.random.operator;
    if (scene.plan.commandPace < Infinity) {
      await Promise.all([
        this.#repeat(() => random.chance(0.6) ? this.#trigger() : this.#pause()),
        this.#repeat(() => random.chance(0.4) ? this.#cancel("tick") : this.#retryAny()),
        random.chance(0.5) && this.#holdMigration(),
        scene.plan.commandPace <= BUSY_PACE && this.#cancelIdleClaims(),
      ]);
      await scene.sleep(COMMAND_DELAY);
    }
    this.isDone = true;
  }

  /** Call it once the schedule is steady again. Each retry must then be accepted, and its firing must succeed. */
  async repair(): Promise<void> {
    const [scene, history] = [this.#scene, this.#history];
    if (scene.isFlushed) return;
    const firings = scene.random.operator.shuffle(history.unfinished().slice(-REPAIRS.among)).slice(0, REPAIRS.count);
    for (const firing of firings) {
      if (await this.#retry(firing.at!)) scene.count("repair");
      else scene.fail("undone", `the retry of ${describeFiring(firing)} is rejected without faults`);
    }
    const deadline = scene.now + COMMAND_DELAY + REPAIRS.count * scene.plan.period;
    for (const firing of firings) {
      while (!history.claimsOf(firing).some(isDone)) {
        if (scene.now > deadline) scene.fail("undone", `${describeFiring(firing)} does not succeed after its retry`);
        await scene.sleep(SECOND);
      }
    }
  }

  async #repeat(act: () => Promise<void>): Promise<void> {
    const scene = this.#scene;
    const { plan: { commandPace, faultsEnd }, random: { operator: random } } = scene;
    for (let wait; scene.now + (wait = random.exponential(commandPace)) < faultsEnd;) {
      await scene.sleep(wait);
      await act();
    }
  }

  async #trigger(): Promise<void> {
    const { now } = this.#scene;
    if (await this.#give("trigger", "tick", (admin) => admin.trigger("tick"))) this.#history.triggers.push(now);
  }

  /** Random cancels rarely hit a claim without work under it, which is about to be withdrawn or taken over. */
  async #cancelIdleClaims(): Promise<void> {
    const scene = this.#scene;
    let seen: Claim | undefined;
    for (; !scene.isPeaceful; await scene.sleep(SECOND / 10)) {
      const claim = this.#history.claims.findLast(({ job }) => job === "tick");
      if (claim === seen || claim?.endedAt !== Infinity || (claim.run !== undefined && isActive(claim.run))) continue;
      seen = claim;
      if (scene.random.operator.chance(0.5)) await this.#cancel("tick", -1);
    }
  }

  /** Aims at one of the last two runs, which may be going on, wait for another attempt, or be over. */
  async #cancel(job: JobName, place: number = this.#scene.random.operator.pick([-1, -1, -2])): Promise<void> {
    const scene = this.#scene;
    const claim = this.#history.claims.filter((claim) => claim.job === job).at(place);
    if (claim === undefined) return;
    const cancel = { claim, from: scene.now, to: Infinity };
    this.#history.cancels.push(cancel);
    const what = `${describeFiring(claim)}, attempt ${claim.info.attempt}`;
    const isAccepted = await this.#give("cancel", what, (admin) => admin.cancel(job, claim.info), cancel);
    if (isAccepted && claim.endedAt < cancel.from) scene.count("cancel between attempts");
  }

  /** Also aims at firings that have succeeded or still run, and repeats itself. */
  async #retryAny(): Promise<void> {
    const random = this.#scene.random.operator;
    const history = this.#history;
    const aims: Claim[] = random.chance(0.8) ? history.unfinished() : history.claims.filter(({ at }) => at !== null);
    if (aims.length === 0) return;
    const at = random.chance(0.2) ? undefined : random.pick(aims).at!;
    await Promise.all([this.#retry(at), random.chance(0.2) && this.#retry(at)]);
  }

  #retry(at: number | undefined): Promise<boolean> {
    const scene = this.#scene;
    const retry: Retry = { at, from: scene.now, to: Infinity };
    this.#history.retries.push(retry);
    return this.#give("retry", at === undefined ? "the latest" : seconds(at), async (admin) => {
      const taken = await admin.retry("tick", at === undefined ? undefined : { at: EPOCH + at });
      const firing = Object.assign(retry, { at: at ?? taken.at - EPOCH, isTriggered: taken.isTriggered });
      scene.count("accepted retry");
      if (this.#history.claimsOf(firing).some(({ time }) => time < scene.now)) return;
      scene.fail("repeat", `a retry takes ${describeFiring(firing)}, which has never begun`);
    }, retry);
  }

  async #pause(): Promise<void> {
    const scene = this.#scene;
    const random = scene.random.operator;
    const pause = { from: scene.now, to: Infinity };
    this.#history.pauses.push(pause);
    await this.#give("pause", "tick", (admin) => admin.pause("tick"));
    if (random.chance(0.3)) await this.#trigger();
    await scene.sleep(random.pick([0, 1, 12]) * SECOND * random.unit());
    await this.#resume("tick");
    pause.to = scene.now;
  }

  async #holdMigration(): Promise<void> {
    const scene = this.#scene;
    const { plan: { onceAt, faultsEnd }, random: { operator: random } } = scene;
    await scene.sleep(Math.min(faultsEnd, onceAt + random.whole(0, 3 * SECOND)));
    if (await this.#give("pause", "migration", (admin) => admin.pause("migration"))) {
      scene.count("paused runOnce");
      this.#history.heldSince = scene.now;
    }
    if (random.chance(0.4)) await this.#cancel("migration");
    await scene.sleep(Math.min(faultsEnd - scene.now, random.whole(0, 60 * SECOND)));
    this.#history.heldSince = Infinity;
    await this.#resume("migration");
  }

  async #resume(job: JobName): Promise<void> {
    for (;; await this.#scene.sleep(SECOND)) {
      const command: Command = { from: this.#scene.now, to: Infinity };
      if (await this.#give("resume", job, (admin) => admin.resume(job), command)) return;
      if (job === "migration" && command.answer === "refused") return;
    }
  }

  /** Returns whether the command is accepted, and notes the answer in `command`. */
  async #give(
    verb: keyof JobAdmin,
    what: string,
    call: (admin: JobAdmin) => Promise<unknown>,
    command: Partial<Command> = {},
  ): Promise<boolean> {
    const scene = this.#scene;
    const up = this.#members.up();
    if (up.length > 0) {
      const member = scene.random.operator.pick(up);
      scene.count(verb);
      scene.line(member.name, `is told to ${verb.toUpperCase()} ${what}`);
      try {
        await call(jobAdmin(member.democracy));
        command.answer = "accepted";
        scene.line(member.name, `accepts to ${verb} ${what}`);
      } catch (error) {
        if (!(error instanceof AdminError)) scene.fail("throws", `${verb} rejects on ${member.name}: ${error}`);
        // A cancel that is refused late may have withdrawn a trigger all the same.
        else if (["refused", "unknown"].includes(error.reason) && !(verb === "cancel" && error.mayBeStored)) {
          command.answer = "refused";
        }
        scene.line(member.name, `fails to ${verb} ${what}: ${error}`);
      }
    }
    command.to = scene.now;
    return command.answer === "accepted";
  }
}
