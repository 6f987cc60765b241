/**
 * `democracy jobs`: lists and controls a cluster's jobs through its store.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import { jobAdmin } from "../../jobs/admin.ts";
import type { JobAdmin, JobControls } from "../../jobs/controls.ts";
import { AdminError } from "../../jobs/refusals.ts";
import { timeOf } from "../../sidecar/iso_time.ts";
import { sidecarJobOf } from "../../sidecar/jobs.ts";
import type { Environment } from "../settings/settings.ts";
import { UNAVAILABLE } from "../http/sidecar_client.ts";
import { instantOf } from "../job_lines.ts";
import { complain, say } from "../terminal.ts";
import { openOutside, UNREADABLE } from "../witness/outside_store.ts";
import type { JobsRequest } from "./request.ts";
import { jobTable, runTable } from "./tables.ts";

/** The exit code for an unknown job, and for a cluster without jobs. */
const NO_SUCH_JOB = 3;
/** The exit code for an action that the job does not allow. */
const ACTION_REFUSED = 1;

/** What follows the job's name once an action is stored. */
const ACTION_RECEIPTS = {
  trigger:
    "is triggered; a running member that declares the job begins it within 25 s by default, or after its current run",
  pause:
    "is paused; running members learn of that within 25 s by default, and may begin a firing until then; a current run goes on",
  resume: "is resumed; running members learn of that within 25 s by default",
  remove: "is removed; a member that declares it records it again",
} as const;

/** Carries out the request, prints the result, and resolves with the exit code. */
export async function operateJobs(request: JobsRequest, environment: Environment): Promise<number> {
  const { cluster, witness, close } = await openOutside(request.values, environment);
  try {
    return await carryOut(jobAdmin({ cluster, store: witness }), cluster, request);
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    complain(error.message.replace(/"force"$/u, "--force"));
    return exitCodeFor(error);
  } finally {
    await close();
  }
}

async function carryOut(admin: JobControls, cluster: string, request: JobsRequest): Promise<number> {
  const { action, name, force } = request;
  const asJson = request.values.json === true;
  if (action === "list") {
    const jobs = await admin.list();
    if (asJson) say(JSON.stringify(jobs.map(sidecarJobOf)));
    else if (jobs.length > 0) say(...jobTable(jobs, Date.now()));
    else say(`no jobs in the cluster ${describe(cluster)}: no member has recorded one, or it has another name`);
    return jobs.length > 0 ? 0 : NO_SUCH_JOB;
  }
  if (action === "history") {
    const runs = await admin.history(name);
    if (asJson) {
      say(JSON.stringify(runs.map((run) => ({ ...run, at: timeOf(run.at), startedAt: timeOf(run.startedAt) }))));
    } else if (runs.length > 0) say(...runTable(runs, Date.now()));
    else say(`the job ${describe(name)} has not run`);
    return 0;
  }
  if (action === "cancel") {
    const { startedAt, runner } = await admin.cancel(name, await runMeantBy(admin, request));
    const receipt = `the run of the job ${describe(name)} that began at ${instantOf(startedAt)} is cancelled; ` +
      `its runner ${describe(runner)} learns of that within 25 s by default`;
    say(asJson ? JSON.stringify({ cluster, name, action, startedAt: timeOf(startedAt) }) : receipt);
    return 0;
  }
  const receipt = asJson ? "" : await receiptOf(admin, action, name);
  await (action === "remove" ? admin.remove(name, { force }) : admin[action](name));
  say(asJson ? JSON.stringify({ cluster, name, action }) : `the job ${describe(name)} ${receipt}`);
  return 0;
}

/** The tables print whole seconds, and the history has the rest. */
async function runMeantBy(admin: JobAdmin, { name, started }: JobsRequest): Promise<{ startedAt: number } | undefined> {
  if (started === undefined) return undefined;
  const runs = await admin.history(name);
  return runs.find(({ startedAt }) => instantOf(startedAt) === started) ?? { startedAt: Date.parse(started) };
}

/** Call it before the action, which changes what it reads. */
async function receiptOf(admin: JobAdmin, action: keyof typeof ACTION_RECEIPTS, name: string): Promise<string> {
  if (action !== "resume" && action !== "remove") return ACTION_RECEIPTS[action];
  // Another job's damaged record must not stop the action, which reports its own failures.
  const jobs = await admin.list().catch((error) => {
    if (error instanceof AdminError && error.reason === "unreadable") return [];
    throw error;
  });
  const job = jobs.find((each) => each.name === name);
  if (action === "resume") {
    return job?.isPaused === false ? "is not paused; nothing has changed" : ACTION_RECEIPTS.resume;
  }
  if (job === undefined) return `${ACTION_RECEIPTS.remove}, and without a schedule it will run again at its next call`;
  return job.pattern === null
    ? "is removed; it has no schedule, so it will run again at its next call"
    : ACTION_RECEIPTS.remove;
}

function exitCodeFor({ reason }: AdminError): number {
  return { unknown: NO_SUCH_JOB, refused: ACTION_REFUSED, unreadable: UNREADABLE, store: UNAVAILABLE }[reason];
}
