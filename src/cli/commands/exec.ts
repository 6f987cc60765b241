/**
 * `democracy exec`: runs a command while this member leads, or as a job.
 *
 * @module
 */

import { once } from "node:events";
import process from "node:process";
import { BOUNDS, DEFAULTS } from "../../base/limits.ts";
import { markWorkElsewhere } from "../../host/work/works_elsewhere.ts";
import type { PreparedLeave } from "../../ipc/prepared_leave.ts";
import { CheckedDemocracy } from "../check/checked_democracy.ts";
import { openHttpServer } from "../http/http_server.ts";
import { execute, type Execution } from "../exec/execute.ts";
import { yieldToInit } from "../exec/init.ts";
import { SignalRelay } from "../exec/signal_relay.ts";
import { exitCodeOf } from "../exec/signals.ts";
import { type Pace, timingOf } from "../exec/timing.ts";
import { type Member, startMember } from "../member.ts";
import { refuseLogin } from "../passwords.ts";
import { type Environment, type Values, withoutSecrets } from "../settings/settings.ts";
import { complain } from "../terminal.ts";
import { UsageError } from "../usage_error.ts";

/** What a service and a job both need to run their command. */
type Launch = Pick<Execution, "command" | "timing" | "signals" | "environment" | "leave" | "tell">;

/** A way to run the command, and what it asks of the member. */
interface Mode {
  /** The member's settings. */
  readonly values: Values;
  run(member: Member, launch: Launch): Promise<number>;
  /** Called after the member has closed. */
  close?(): Promise<void>;
}

/** Runs the command while leading, or as a job; resolves with the exit code. */
export async function exec(command: readonly string[], values: Values, environment: Environment): Promise<number> {
  if (process.platform === "win32") throw new UsageError("Cannot run a command: Windows has no process groups");
  if (command[0] === "") throw new UsageError('Cannot run a command without a name, got ""');
  refuseLogin(command[0], "The command");
  if (values.preempt !== undefined && values.preempt !== false) {
    throw new UsageError(
      "Cannot run a command with preempt: the lead would be handed over while the command still runs",
    );
  }
  if (values.leaderService && values.election !== undefined && values.job === undefined) {
    throw new UsageError(
      "Cannot use --leader-service with --election: the Service follows the default election, so it would reach a " +
        "pod that may not run the command; use --cluster instead",
    );
  }
  if (values.quorum === "none") complain('with quorum "none" each side of a partition runs the command');
  const pace = paceOf(values);
  const warnings: string[] = [];
  const timing = timingOf(pace, (message) => warnings.push(message));
  const stallTimeout = stallTimeoutOf(values.stallTimeout, pace.timeout);
  // A hand-over must keep the lease for as long as the guard counts on it. It still ends as soon as the command has.
  const patience = Math.max(pace.timeout, typeof values.patience === "number" ? values.patience : 0);
  // This may start the program again, which would repeat the warnings.
  yieldToInit(complain);
  for (const warning of warnings) complain(warning);
  const signals = new SignalRelay(pace.timeout);
  signals.listen();
  try {
    const mode = values.job === undefined ? serviceOf(values) : await jobOf(values, environment);
    const settings = { ...mode.values, stallTimeout, patience };
    const launch = { command, timing: { ...timing, patience }, signals };
    return await joinAndRun({ ...mode, values: settings }, launch, environment).finally(mode.close);
  } finally {
    signals.release();
  }
}

/** Here `election` is a named election, not the cluster name as in the leader-elector sidecar. */
function serviceOf({ election: name, ...values }: Values): Mode {
  return {
    values,
    async run({ democracy }, launch): Promise<number> {
      const { signals } = launch;
      await Promise.race([democracy.ready, once(signals.stopped, "abort")]);
      if (signals.request !== undefined) return exitCodeOf(signals.request);
      return await execute({
        ...launch,
        // Rebalancing would kill the command.
        election: name === undefined ? democracy : democracy.election(String(name), { rebalance: false }),
        source: democracy.source,
        once: values.once === true,
        checked: democracy instanceof CheckedDemocracy ? democracy : undefined,
      });
    },
  };
}

async function jobOf(given: Values, environment: Environment): Promise<Mode> {
  const [{ executeJob, planOf }, { openJobStore }] = await Promise.all([
    import("../exec/job.ts"),
    import("../witness/job_store.ts"),
  ]);
  const plan = planOf(given);
  const { store, values, close } = await openJobStore(given, environment);
  return { values, close, run: ({ democracy }, launch) => executeJob({ ...launch, democracy, plan, store }) };
}

async function joinAndRun(
  { values, run }: Mode,
  given: Pick<Launch, "command" | "timing" | "signals">,
  environment: Environment,
): Promise<number> {
  const { signals } = given;
  const server = values.http === undefined ? undefined : await openHttpServer(values.http);
  let leave: PreparedLeave = [];
  let member: Member | undefined;
  try {
    member = await startMember(values, environment, (prepared) => leave = prepared);
    markWorkElsewhere(member.democracy);
    await server?.serve(member, values);
    if (signals.request !== undefined) return exitCodeOf(signals.request);
    const inherited = withoutSecrets(process.env, values.witness, values.store);
    return await run(member, { ...given, environment: inherited, leave: () => leave, tell: complain });
  } finally {
    // A second signal must not cut off the last write to a witness.
    if (member?.hasWitness !== true) signals.releaseEnding();
    server?.end();
    // A user at a terminal should not have to wait for a graceful close.
    await member?.close({ graceful: signals.isReplaced });
    await server?.close();
  }
}

function paceOf({ interval, timeout, drift, grace }: Values): Pace {
  return {
    interval: typeof interval === "number" ? interval : DEFAULTS.interval,
    timeout: typeof timeout === "number" ? timeout : DEFAULTS.timeout,
    drift: typeof drift === "number" ? drift : undefined,
    grace: typeof grace === "number" ? grace : undefined,
  };
}

/**
 * Returns the stall timeout. A stalled member hands over immediately, so the guard must already have killed the command
 * for lack of renewals.
 */
function stallTimeoutOf(given: unknown, timeout: number): unknown {
  const least = Math.min(2 * timeout, BOUNDS.maxStallTimeout);
  if (given === undefined) return Math.max(DEFAULTS.stallTimeout, least);
  if (typeof given !== "number" || given >= least) return given;
  throw new UsageError(
    `Cannot run a command: "stallTimeout" must be at least twice "timeout" (${timeout}), so that a member that hangs ` +
      `stops its command before it resigns, got ${given}`,
  );
}
