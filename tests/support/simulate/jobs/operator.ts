/**
 * An operator who triggers, pauses, resumes and cancels the schedule through any member, until the faults end.
 *
 * @module
 */

import { jobAdmin, JobError, type RunInfo } from "../../../../src/jobs/mod.ts";
import type { History } from "./history.ts";
import type { Members } from "./members.ts";
import { SECOND } from "./plan.ts";
import { COMMAND_DELAY } from "./progress.ts";
import type { Scene } from "./scene.ts";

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
    const { plan: { commandPace, faultsEnd }, random: { operator: random } } = scene;
    if (commandPace < Infinity) {
      for (let wait; scene.now + (wait = random.exponential(commandPace)) < faultsEnd;) {
        await scene.sleep(wait);
        await (random.chance(0.6) ? this.#trigger() : this.#pause());
        if (random.chance(0.3)) await this.#cancel();
      }
      await scene.sleep(COMMAND_DELAY);
    }
    this.isDone = true;
  }

  async #trigger(): Promise<void> {
    const { now } = this.#scene;
    if (await this.#give("trigger")) this.#history.triggers.push(now);
  }

  async #cancel(): Promise<void> {
    const run = this.#history.swapsOf("tick").findLast(({ record }) => record !== undefined)?.record?.last;
    if (run?.outcome !== "running") return;
    this.#history.cancels.push(run);
    await this.#give("cancel", run);
  }

  async #pause(): Promise<void> {
    const scene = this.#scene;
    const random = scene.random.operator;
    const pause = { from: scene.now, to: Infinity };
    this.#history.pauses.push(pause);
    await this.#give("pause");
    if (random.chance(0.3)) await this.#trigger();
    await scene.sleep(random.pick([0, 1, 12]) * SECOND * random.unit());
    while (!await this.#give("resume")) await scene.sleep(SECOND);
    pause.to = scene.now;
  }

  /** Returns whether the command has resolved. Otherwise it may be stored or not. */
  async #give(verb: "trigger" | "pause" | "resume" | "cancel", run?: RunInfo): Promise<boolean> {
    const scene = this.#scene;
    const up = this.#members.up();
    if (up.length === 0) return false;
    const member = scene.random.operator.pick(up);
    scene.count(verb);
    scene.line(member.name, `is told to ${verb.toUpperCase()}`);
    try {
      await jobAdmin(member.democracy)[verb]("tick", run);
      return true;
    } catch (error) {
      if (!(error instanceof JobError)) scene.fail("throws", `${verb} rejects on ${member.name}: ${error}`);
      scene.line(member.name, `fails to ${verb}`);
      return false;
    }
  }
}
