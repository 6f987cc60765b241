/**
 * Validates the settings of `democracy manifests`, and turns them into the options of the manifests.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import { describe } from "../../base/errors.ts";
import { timeToClose } from "../../base/hand_over_times.ts";
import { BOUNDS, DEFAULTS } from "../../base/limits.ts";
import {
  isElsewhere,
  type ManifestOptions,
  NETWORK_POLICIES,
  UPDATE_STRATEGIES,
} from "../../kubernetes/manifests/manifest_options.ts";
import { formerLockIn, type LockChoice, refuseOwnLease } from "../../kubernetes/former_lock/choice.ts";
import { jobsLeaseOf } from "../../kubernetes/jobs_lease.ts";
import { MAX_NAME_LENGTH } from "../../kubernetes/limits.ts";
import { ALL_VOTE, CHOSEN_VOTERS } from "../../options/chosen_voters.ts";
import { probeOf } from "../check/probe.ts";
import type { ManifestValues } from "../settings/manifest_settings.ts";
import { flagOf } from "../settings/settings.ts";
import { UsageError } from "../errors/usage_error.ts";
import { isStore } from "../settings/witness_choice.ts";

/** A Kubernetes naming rule. */
interface NameRule {
  readonly pattern: RegExp;
  readonly longest: number;
  readonly words: string;
}

const LETTERS = 'lower-case letters, digits and "-"';
/** The rule for namespaces and Services. Before Kubernetes 1.36, the API server also wants a letter first in a Service. */
const LABEL: NameRule = { pattern: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/u, longest: 63, words: LETTERS };
/**
 * The rule for `--name`. Its limit is lower than a Service's, because a StatefulSet's pods carry that name, a hyphen
 * and a hash in a label of 63 characters.
 */
const OBJECT: NameRule = { ...LABEL, longest: 52 };
const SUBDOMAIN: NameRule = {
  pattern: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/u,
  longest: MAX_NAME_LENGTH,
  words: `${LETTERS}, optionally separated by dots`,
};

/** The largest cluster that the library supports. */
const MAX_REPLICAS = 1025;
/** A day, in ms. */
const MAX_SHUTDOWN_TIME = 86_400_000;

/** Follows every advice to add `--witness`, because fixed voters and members with a witness cannot elect together. */
export const STOP_FIRST =
  "If the workload already runs with fixed voters, stop all its pods before you switch to --witness";

/** Converts settings to manifest options. Throws a UsageError that names the invalid setting. */
export function manifestOptions(values: ManifestValues): ManifestOptions {
  const name = named("name", values.name, OBJECT);
  const service = named("service", values.service ?? name, LABEL);
  const { image, sidecar, namespace, lease } = values;
  if (typeof image !== "string" || image === "") {
    throw new UsageError(`--image must be the container's image, like registry.example/app:1, got ${told(image)}`);
  }
  if (sidecar !== undefined && (typeof sidecar !== "string" || sidecar === "")) {
    throw new UsageError(
      `--sidecar must be the sidecar's image, like registry.example/democracy:1, got ${told(sidecar)}`,
    );
  }
  const usual = values.witness ? "deployment" : "statefulset";
  const workload = choice("workload", values.workload ?? usual, ["statefulset", "deployment"]);
  const replicas = wholeNumber("replicas", values.replicas ?? 3, MAX_REPLICAS);
  const options: Omit<ManifestOptions, "jobsLease" | "formerLock"> = {
    name,
    service,
    image,
    sidecar,
    check: checkOf(values),
    leaderService: leaderServiceOf(values, service),
    namespace: namespace === undefined ? undefined : named("namespace", namespace, LABEL),
    replicas,
    voters: values.witness ? undefined : votersOf(values.voters, replicas, workload),
    ...witnessOf(values, name, replicas),
    ...paceOf(values),
    port: wholeNumber("port", values.port ?? 12_345, 65_535),
    workload,
    updateStrategy: updateStrategyOf(values.updateStrategy, workload),
    networkPolicy: choice("networkPolicy", values.networkPolicy ?? "none", NETWORK_POLICIES),
    discovery: choice("discovery", values.discovery ?? "api", ["api", "endpoints", "dns"]),
    lease: lease === undefined || lease === false
      ? undefined
      : named("lease", lease === true ? name : lease, SUBDOMAIN),
    secretName: secretNameOf(values),
    openshift: values.openshift === true,
    shutdownTime: shutdownTimeOf(values),
    probePort: wholeNumber("probePort", values.probePort ?? 4040, 65_535),
    probePath: path("probePath", values.probePath ?? "/healthz"),
    readyPath: path("readyPath", values.readyPath ?? "/readyz"),
  };
  const jobsLease = jobsLeaseFor(values.jobsLease, options);
  return { ...options, jobsLease, formerLock: formerLockFor(values, { ...options, jobsLease }) };
}

/** Validates `--secret-name`. Without a secret, the pods would refuse to start. */
function secretNameOf({ secretName, allowNoSecret }: ManifestValues): string | undefined {
  if (secretName !== undefined) return named("secretName", secretName, SUBDOMAIN);
  if (allowNoSecret === true) return undefined;
  throw new UsageError(
    "Other pods can reach the members, so they need --secret-name. If the workload already runs without a secret, " +
      "or a network policy protects it, pass --allow-no-secret, which is safe in a rolling deploy. " +
      ON_CHANGING.firstSecret,
  );
}

/** Validates `--check` as the pods will. */
function checkOf({ check, sidecar, exec }: ManifestValues): string | undefined {
  if (typeof check !== "string") return undefined;
  if (sidecar === undefined && exec !== true) return undefined;
  probeOf(check, {});
  return check;
}

/** Validates `--leader-service` and `--leader-port`. */
function leaderServiceOf(
  { leaderService, leaderPort }: ManifestValues,
  members: string,
): ManifestOptions["leaderService"] {
  if (leaderService === undefined && leaderPort === undefined) return undefined;
  if (leaderService === undefined) throw new UsageError("--leader-port needs --leader-service");
  const name = named("leaderService", leaderService, LABEL);
  if (name === members) {
    throw new UsageError(`--leader-service must differ from the name of the members' Service, got ${told(name)}`);
  }
  if (leaderPort === undefined) {
    throw new UsageError("--leader-service needs --leader-port, the TCP port on which the pods take its traffic");
  }
  return { name, port: wholeNumber("leaderPort", leaderPort, 65_535) };
}

/** Validates `--former-lock`. */
function formerLockFor(values: ManifestValues, options: Omit<ManifestOptions, "formerLock">): LockChoice | undefined {
  if (values.formerLock === undefined) return undefined;
  const { namespace, witness, jobsLease, lease, timeout = DEFAULTS.timeout } = options;
  let lock: LockChoice;
  try {
    lock = formerLockIn(values.formerLock, "--former-lock");
    if (!isElsewhere(lock, options)) refuseOwnLease(lock, { witness, jobs: jobsLease, tokens: lease });
  } catch (cause) {
    throw new UsageError((cause as Error).message, { cause });
  }
  if (lock.namespace !== undefined && namespace === undefined) {
    throw new UsageError(
      "--former-lock with a namespace needs --namespace, because its RoleBinding must name the pods' own",
    );
  }
  if (lock.kind === "endpoints" && !isElsewhere(lock, options)) refuseOwnEndpoints(lock, options);
  const most = Math.floor(lock.duration / BOUNDS.minTimeoutsPerOutage);
  if (timeout <= most) return lock;
  throw new UsageError(
    `--timeout must be at most ${most} ms, a third of the former lock's duration, got ${timeout} ms`,
  );
}

function refuseOwnEndpoints(
  { name }: LockChoice,
  { service, leaderService }: Pick<ManifestOptions, "service" | "leaderService">,
): void {
  if (name !== service && name !== leaderService?.name) return;
  throw new UsageError(
    `--former-lock names the Endpoints of the Service ${name}. Kubernetes deletes them with that Service, so a rollback ` +
      `could give two leaders: give the Service another name with ${
        name === service ? "--service" : "--leader-service"
      }`,
  );
}

/** Validates `--jobs-lease`. */
function jobsLeaseFor(
  given: unknown,
  { name, witness, lease }: Pick<ManifestOptions, "name" | "witness" | "lease">,
): string | undefined {
  if (!given && witness === undefined) {
    if (lease === undefined || given === false) return undefined;
    // With `--lease`, jobs get their fencing tokens from the jobs' Lease, so the pods need one. If `--lease` itself has
    // the default name of that Lease, derive another name from it.
    return jobsLeaseOf(lease === jobsLeaseOf(name) ? lease : name);
  }
  const jobs = !given || given === true ? jobsLeaseOf(witness ?? name) : named("jobsLease", given, SUBDOMAIN);
  if (jobs !== witness && jobs !== lease) return jobs;
  throw new UsageError(`--jobs-lease must name another Lease than --witness and --lease, got ${told(jobs)}`);
}

/** Validates `--witness`, and the settings that need it or conflict with it. */
function witnessOf(
  values: ManifestValues,
  name: string,
  replicas: number,
): Pick<ManifestOptions, "witness" | "outage" | "patient" | "maxReplicas" | "exec"> {
  const { witness, outage, maxReplicas, exec } = values;
  if (!witness) {
    const stray = (["outage", "patient", "maxReplicas", "exec", "formerLock"] as const).find((each) =>
      values[each] !== undefined && values[each] !== false
    );
    if (stray !== undefined) throw new UsageError(`${flagOf(stray)} needs --witness. ${STOP_FIRST}`);
    return { witness: undefined, outage: undefined, patient: false, maxReplicas: undefined, exec: false };
  }
  if (isStore(witness)) {
    throw new UsageError(
      `--witness must be kubernetes or kubernetes:NAME here, got a ${witness.kind} witness: the manifests can keep the ` +
        "record only in a Lease",
    );
  }
  if (values.voters !== undefined) {
    throw new UsageError("--voters must be left out beside --witness, because the members choose their voters");
  }
  if (exec === true && values.sidecar !== undefined) {
    throw new UsageError("--exec and --sidecar exclude each other, because a pod has one member");
  }
  const lease = witness === true ? name : named("witness", Object(witness).name, SUBDOMAIN);
  const namesake = (["lease", "leaderService"] as const).find((each) => values[each] === lease);
  if (values.format === "kustomize" && lease !== name && namesake !== undefined) {
    throw new UsageError(
      `--witness must name another Lease than ${flagOf(namesake)}, because kustomize would rename only the latter`,
    );
  }
  const least = BOUNDS.minTimeoutsPerOutage * (paceOf(values).timeout ?? DEFAULTS.timeout);
  return {
    witness: lease,
    outage: ms("outage", outage, least, BOUNDS.maxOutage),
    patient: values.patient === true,
    maxReplicas: maxReplicas === undefined
      ? undefined
      : wholeNumber("maxReplicas", maxReplicas, MAX_REPLICAS, replicas),
    exec: exec === true,
  };
}

/**
 * Validates the voter count. A subset of voters is chosen by pod ordinal. Deployment pods have no ordinals and would
 * crash-loop.
 */
function votersOf(given: number | undefined, replicas: number, workload: string): number | undefined {
  const voters = given === undefined ? undefined : wholeNumber("voters", given, replicas);
  if (workload !== "deployment" || voters === replicas || (voters === undefined && replicas <= ALL_VOTE)) return voters;
  throw new UsageError(
    `A Deployment could never start: of ${replicas} replicas ${
      voters ?? CHOSEN_VOTERS
    } would vote, chosen by lowest ordinal, but ` +
      `its pods have no ordinals; use --witness, or use --workload statefulset, or --voters ${replicas}, so that all vote. ` +
      STOP_FIRST,
  );
}

function updateStrategyOf(given: unknown, workload: string): ManifestOptions["updateStrategy"] {
  const strategy = choice("updateStrategy", given ?? "rolling", UPDATE_STRATEGIES);
  if (strategy === "rolling" || workload === "statefulset") return strategy;
  throw new UsageError(
    "--update-strategy on-delete needs --workload statefulset; a Deployment's rollout already waits for pods that are down",
  );
}

/** Validates the interval and timeout. Members would not start with an invalid combination. */
function paceOf({ interval, timeout }: ManifestValues): Pick<ManifestOptions, "interval" | "timeout"> {
  const pace = { interval: ms("interval", interval), timeout: ms("timeout", timeout) };
  const least = BOUNDS.minIntervalsPerTimeout * (pace.interval ?? DEFAULTS.interval);
  if ((pace.timeout ?? DEFAULTS.timeout) >= least) return pace;
  throw new UsageError(
    `--timeout must be at least ${BOUNDS.minIntervalsPerTimeout} times --interval (${
      pace.interval ?? DEFAULTS.interval
    } ms), ` +
      `got ${pace.timeout ?? DEFAULTS.timeout} ms`,
  );
}

/** Refuses less time than a member needs whose work ends within one `timeout`. */
function shutdownTimeOf({ shutdownTime: time, timeout: given, witness }: ManifestValues): number | undefined {
  const timeout = ms("timeout", given) ?? DEFAULTS.timeout;
  const least = timeToClose({ timeout, patience: timeout }, witness ? "witness" : "fixedVoters");
  if (time === undefined || (time >= least && time <= MAX_SHUTDOWN_TIME)) return time;
  throw new UsageError(
    `--shutdown-time must be from ${least / 1000}s to 24h, got ${time / 1000}s. A member needs at least ` +
      "that long to close with this --timeout",
  );
}

function ms(
  setting: string,
  value: unknown,
  least: number = BOUNDS.minInterval,
  most: number = BOUNDS.maxTimeout,
): number | undefined {
  if (value === undefined) return undefined;
  if (typeof value === "number" && value >= least && value <= most) return value;
  throw new UsageError(`${flagOf(setting)} must be from ${least} to ${most} ms, got ${told(value)}`);
}

function path(setting: string, value: unknown): string {
  if (typeof value === "string" && value.startsWith("/")) return value;
  throw new UsageError(`${flagOf(setting)} must start with "/", got ${told(value)}`);
}

function named(setting: string, value: unknown, { pattern, longest, words }: NameRule): string {
  if (typeof value === "string" && value.length <= longest && pattern.test(value)) return value;
  throw new UsageError(`${flagOf(setting)} must be ${words}, at most ${longest} characters, got ${told(value)}`);
}

function wholeNumber(setting: string, value: unknown, most: number, least = 1): number {
  if (typeof value === "number" && Number.isInteger(value) && value >= least && value <= most) return value;
  throw new UsageError(`${flagOf(setting)} must be a whole number from ${least} to ${most}, got ${told(value)}`);
}

function choice<Choice extends string>(setting: string, value: unknown, choices: readonly Choice[]): Choice {
  const found = choices.find((each) => each === value);
  if (found !== undefined) return found;
  throw new UsageError(`${flagOf(setting)} must be one of ${choices.join(", ")}, got ${told(value)}`);
}

function told(value: unknown): string {
  return value === undefined ? "nothing" : describe(value);
}
