/**
 * The application's work: short or long, heeding its signal or not, and sometimes throwing.
 *
 * @module
 */

import { holderOf } from "../../../src/host/work/holder.ts";
import type { JobContext } from "../../../src/jobs/mod.ts";
import { describeRun, type History, isActive, type Run } from "./history.ts";
import { type JobName, SECOND } from "./plan.ts";
import { clocksAgree } from "./progress.ts";
import type { Safety } from "./safety.ts";
import { EPOCH, forever, type Life, type Scene, seconds } from "./scene.ts";

export type Work = (context: JobContext & { readonly at?: Date }) => Promise<void>;

export function workOf(scene: Scene, history: History, safety: Safety, life: Life, job: JobName): Work {
  return async (context) => {
    if (life.crashedAt < Infinity) return forever();
    const { signal, attempt, token } = context;
    const at = context.at === undefined ? null : context.at.getTime() - EPOCH;
    const isTriggered = holderOf(context)!.firing?.isTriggered === true;
    const run: Run = { job, at, isTriggered, life, context, from: scene.now, to: Infinity, promised: 0 };
    const ms = durationOf(scene, at);
    const isDeaf = scene.random.work.chance(0.25) && scene.plan.siege === undefined;
    const throws = !scene.isPeaceful &&
      scene.random.work.chance(job !== "tick" ? 0.25 : scene.plan.retries > 0 ? 0.4 : 0.05);
    scene.count("run");
    scene.line(life.name, `BEGINS ${describeRun(run)}, attempt ${attempt}, token ${token}, for ${seconds(ms)}`);
    safety.begins(run);
    history.addRun(run);
    await new Promise<void>((end) => {
      void scene.sleep(ms).then(end);
      signal.addEventListener("abort", () => {
        if (!isActive(run)) return;
        scene.count("aborted run");
        scene.line(life.name, `ABORTS ${describeRun(run)}${isDeaf ? ", in vain" : ""}: ${signal.reason?.message}`);
        safety.aborts(run);
        if (!isDeaf) end();
      });
    });
    if (life.crashedAt < Infinity) return forever();
    run.to = scene.now;
    if (!signal.aborted) run.result = throws ? "threw" : "returned";
    scene.line(life.name, `${throws ? "THROWS in" : "ENDS"} ${describeRun(run)}`);
    if (throws) throw new Error("the work has failed");
  };
}

function durationOf({ plan, random: { work: random }, isPeaceful, now }: Scene, at: number | null): number {
  // Every other steady run fills most of the period, so that a needless renewal shows in their cost.
  if (isPeaceful) {
    return (at ?? 0) % (2 * plan.period) === 0 && clocksAgree(plan) && plan.jitter === 0
      ? 0.7 * plan.period
      : random.whole(1, 100);
  }
  if (plan.siege !== undefined && at !== null) return plan.faultsEnd - now;
  if (random.chance(at === null ? 0.7 : plan.longShare)) return random.whole(2 * SECOND, 30 * SECOND);
  return random.whole(1, 1500);
}
