/**
 * Reads the arguments and settings of `democracy jobs`.
 *
 * @module
 */

import { booleanIn } from "../../base/typed_text.ts";
import { refuseLogin } from "../errors/passwords.ts";
import { readSettings } from "../settings/read_settings.ts";
import type { ValuesOf } from "../settings/setting.ts";
import { ADMIN_SETTINGS, type Environment, type Flags } from "../settings/settings.ts";
import { UsageError } from "../errors/usage_error.ts";
import type { Warn } from "../settings/values.ts";
import { isStore } from "../settings/witness_choice.ts";
import { parseFiringTime } from "./firing_time.ts";

const PRINTED_TIME = /^[\d-]{10}T[\d:]{8}(\.\d{3})?Z$/u;

/** The values that the first argument of `democracy jobs` can have. */
export const JOB_ACTIONS = [
  "list",
  "history",
  "trigger",
  "pause",
  "resume",
  "cancel",
  "retry",
  "dismiss",
  "remove",
] as const;

/** One of {@linkcode JOB_ACTIONS}. */
export type JobAction = typeof JOB_ACTIONS[number];

type AdminValues = ValuesOf<typeof ADMIN_SETTINGS>;

/** The validated arguments of one call of `democracy jobs`. */
export interface JobsRequest {
  readonly action: JobAction;
  /** The job's name, or "" for `list`. */
  readonly name: string;
  readonly force: boolean;
  /** The value of `--started`: when the run to cancel began, in ISO 8601, with or without ms. */
  readonly started: string | undefined;
  /** The value of `--at`: when the run to retry was due, in ISO 8601, with or without ms. */
  readonly at: string | undefined;
  /** The settings. Their `witness` is always the store that holds the jobs, even if that was given as `--store`. */
  readonly values: AdminValues;
}

/** Returns advice for a first argument that is not an action. The user may have typed a synonym, or a job's name. */
export function actionHint(word: string): string {
  if (["stop", "kill", "abort"].includes(word)) return 'To end a run, use "democracy jobs cancel NAME".';
  if (["rerun", "redo", "replay"].includes(word)) return 'To run a firing again, use "democracy jobs retry NAME".';
  return ["run", "start", "exec", "fire"].includes(word)
    ? 'To run a job now, use "democracy jobs trigger NAME".'
    : 'To see the runs of a job, use "democracy jobs history NAME".';
}

/**
 * Rewrites the arguments so that a `--json` or `--witness` without a value does not take the next argument, which is
 * the action or the job's name, as its value.
 */
export function withBareFlags(args: readonly string[]): string[] {
  return args.flatMap((arg, index) => {
    const next = args[index + 1] ?? "";
    if (arg === "--json" && booleanIn(next) === undefined) return "--json=true";
    // A `--witness` without a value means "use the witness from the environment or the settings file". This command
    // does that anyway, so the flag can be dropped.
    return arg === "--witness" && JOB_ACTIONS.some((action) => action === next) ? [] : arg;
  });
}

/** Throws a UsageError if the arguments conflict, or nothing names a store. */
export function readJobsRequest(
  { action, name, flags }: { readonly action: JobAction; readonly name: string | undefined; readonly flags: Flags },
  environment: Environment,
  warn: Warn,
): JobsRequest {
  refuseLogin(name, "The job's name");
  if (action === "list" && name !== undefined) throw new UsageError('"list" takes no name; "history" shows one job');
  if (action !== "list" && !name) throw new UsageError(`"${action}" needs the name of a job`);
  const force = flags.force === true;
  if (force && action !== "remove") throw new UsageError('--force needs "remove"');
  const started = flags.started as string | undefined;
  if (started !== undefined && action !== "cancel") throw new UsageError('--started needs "cancel"');
  if (started !== undefined && !(PRINTED_TIME.test(started) && Date.parse(started) >= 0)) {
    throw new UsageError('--started needs a time as "list" prints it, such as 2030-01-31T02:00:00Z');
  }
  if (flags.at !== undefined && action !== "retry") throw new UsageError('--at needs "retry"');
  const at = flags.at === undefined ? undefined : parseFiringTime(flags.at as string);
  const given = readSettings(
    ADMIN_SETTINGS,
    flags.witness === true ? { ...flags, witness: undefined } : flags,
    environment,
    warn,
  );
  // If both a store and a witness are set, the jobs are in the store, as for `democracy exec`. The exception is a
  // `--witness` flag without a `--store` flag: a store from a variable or the file must not redirect the command away
  // from the place that the user has typed.
  const isWitnessMeant = typeof flags.witness === "string" && flags.store === undefined;
  const values = given.store && !isWitnessMeant ? withStoreAsWitness(given) : given;
  if (!values.witness) {
    throw new UsageError(
      "Cannot find the jobs: pass the members' --witness or --store, or set DEMOCRACY_WITNESS or DEMOCRACY_STORE",
    );
  }
  return { action, name: name ?? "", force, started, at, values };
}

/** Swaps the settings `store` and `witness`, because `openOutside` opens the store that `witness` names. */
function withStoreAsWitness(values: AdminValues): AdminValues {
  const { witness, store, cluster, witnessDirectory } = values;
  const localName = isStore(witness) && witness.kind === "local" ? witness.name : undefined;
  return {
    ...values,
    witness: store,
    // Keep the original witness, because other settings may depend on it. A table or a directory may be set for its
    // sake, and a `local:NAME` witness gives the cluster its name.
    store: witness,
    cluster: cluster ?? localName,
    witnessDirectory: isStore(store) ? witnessDirectory : undefined,
  };
}
