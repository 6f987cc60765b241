/**
 * `democracy manifests`: prints the Kubernetes objects that an application needs for an election, as YAML for `kubectl
 * apply -f -`.
 *
 * @module
 */

import { mkdir, writeFile } from "node:fs/promises";
import { stringify } from "yaml";
import { codeOf } from "../../base/error_code.ts";
import { describe } from "../../base/errors.ts";
import { BOUNDS, DEFAULTS } from "../../base/limits.ts";
import {
  isElsewhere,
  type ManifestOptions,
  NETWORK_POLICIES,
  UPDATE_STRATEGIES,
  usesApi,
} from "../../kubernetes/manifests/manifest_options.ts";
import { kustomizeBase } from "../../kubernetes/manifests/kustomization.ts";
import { formerLockIn, type LockChoice, refuseOwnLease } from "../../kubernetes/former_lock/choice.ts";
import { jobsLeaseOf } from "../../kubernetes/jobs_lease.ts";
import { LONGEST_NAME } from "../../kubernetes/limits.ts";
import { ALL_VOTE, CHOSEN } from "../../options/chosen_voters.ts";
import { isCommand, probeOf } from "../check/probe.ts";
import { flagOf, type Values } from "../settings/settings.ts";
import { complain, say } from "../terminal.ts";
import { UsageError } from "../usage_error.ts";
import { isStore } from "../witness/choice.ts";

/** A Kubernetes naming rule. */
interface NameRule {
  readonly pattern: RegExp;
  readonly longest: number;
  readonly words: string;
}

const LETTERS = 'lower-case letters, digits and "-"';
const SERVICE: NameRule = {
  pattern: /^[a-z]([a-z0-9-]*[a-z0-9])?$/u,
  longest: 63,
  words: `a letter and then ${LETTERS}`,
};
/**
 * The rule for `--name`. Its limit is lower than a Service's, because a StatefulSet's pods carry that name, a hyphen
 * and a hash in a label of 63 characters.
 */
const OBJECT: NameRule = { ...SERVICE, longest: 52 };
const NAMESPACE: NameRule = { pattern: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/u, longest: 63, words: LETTERS };
const SUBDOMAIN: NameRule = {
  pattern: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/u,
  longest: LONGEST_NAME,
  words: `${LETTERS}, optionally separated by dots`,
};

/** The largest cluster that the library supports. */
const MOST_REPLICAS = 1025;

/** Follows every advice to add `--witness`, because fixed voters and members with a witness cannot elect together. */
const STOP_FIRST = "If the workload already runs with fixed voters, stop all its pods before you switch to --witness";

/** Prints the manifests that the settings describe, or writes them into files; resolves with the exit code. */
export async function printManifests(values: Values): Promise<number> {
  const options = manifestOptions(values);
  const { output, format = "yaml" } = values;
  if ((format === "kustomize") !== (output !== undefined)) {
    throw new UsageError(
      "--format kustomize and --output go together: the files of the base are written to that folder",
    );
  }
  if (typeof output === "string") await writeKustomization(options, output);
  else say(...(await manifestYaml(options)).trimEnd().split("\n"));
  for (const advice of [...adviceOnVoters(options, values), ...adviceOn(options, format === "kustomize")]) {
    complain(advice);
  }
  // This is only a warning, because the configuration file or DEMOCRACY_CHECK may hold a check that is meant for
  // another command.
  if (values.check !== options.check) complain("--check has no effect without --sidecar or --exec");
  return 0;
}

/** Returns a warning if the voters are fixed, and are either too few or fixed only by default. */
function adviceOnVoters({ witness, replicas }: ManifestOptions, given: Values): readonly string[] {
  if (witness !== undefined) return [];
  if (replicas < 3) {
    const risk = replicas === 1 ? "1 replica no other pod can take over" : "2 replicas both are needed for a leader";
    return [`With ${risk}: 3 survive the loss of one, and --witness suits any number. ${STOP_FIRST}`];
  }
  if (given.witness === false || given.voters !== undefined) return [];
  return [
    "The voters are fixed, so nobody leads if kubectl scale or an autoscaler leaves too few pods, such as one: add " +
    `--witness to run any number, or --witness=false to keep fixed voters without this warning. ${STOP_FIRST}`,
  ];
}

/** Returns warnings for other settings that are valid but risky or incomplete. */
function adviceOn(options: ManifestOptions, isBase: boolean): readonly string[] {
  const { secretName, networkPolicy, port, discovery, witness, leaderService, sidecar, check, formerLock } = options;
  const advice: string[] = [];
  if (secretName === undefined && networkPolicy === "none") {
    advice.push(
      `Nothing here protects the election from other pods that can reach UDP port ${port}: ` +
        "add --secret-name, --network-policy, or both",
    );
  }
  if (networkPolicy === "default-deny-all") {
    const dns = discovery === "dns" ? ["DNS"] : [];
    const api = usesApi(options) ? ["the API server"] : [];
    advice.push(
      `The NetworkPolicy lets only the election out: another policy must let the pods reach ${
        [...dns, ...api].join(" and ")
      }`,
    );
  }
  if (leaderService !== undefined && networkPolicy.startsWith("default-deny")) {
    advice.push(
      `The NetworkPolicy lets only the election in: another policy must let the clients of ${leaderService.name} ` +
        `reach TCP port ${leaderService.port}`,
    );
  }
  if (sidecar !== undefined && check !== undefined && isCommand(check)) {
    advice.push(
      "--check is a command, which runs in the sidecar's container and needs a shell there. The image from Democracy's " +
        "Dockerfile has none, so no pod would lead: give a URL instead",
    );
  }
  if (options.service !== options.name && witness !== undefined && witness !== options.service) {
    advice.push(
      `The pods get their Lease "${witness}" from DEMOCRACY_WITNESS. Do not pass "witness: true" to kubernetes(), or ` +
        `--witness without a name to a member: they would ask for the Lease "${options.service}", and stay unready`,
    );
  }
  if (isBase && formerLock?.namespace !== undefined) {
    advice.push(
      `The former lock's Role and RoleBinding must stay in the namespace ${formerLock.namespace}: ` +
        'an overlay that sets "namespace" must move them back',
    );
  }
  return advice;
}

/** Returns all objects as YAML. Throws a UsageError if `kubernetes-models` is not installed. */
export async function manifestYaml(options: ManifestOptions): Promise<string> {
  return yamlOf(await plainObjects(options));
}

async function plainObjects(options: ManifestOptions): Promise<readonly unknown[]> {
  const { manifests } = await load();
  return manifests(options).map((object) => object.toJSON());
}

function yamlOf(documents: readonly unknown[]): string {
  return documents.map((document) => stringify(document, { lineWidth: 0 })).join("---\n");
}

async function writeKustomization(options: ManifestOptions, folder: string): Promise<void> {
  const files = kustomizeBase(options, await plainObjects(options));
  await mkdir(folder, { recursive: true });
  for (const [name, documents] of Object.entries(files)) await writeFile(`${folder}/${name}`, yamlOf(documents));
}

/** Converts settings to manifest options. Throws a UsageError that names the invalid setting. */
export function manifestOptions(values: Values): ManifestOptions {
  const name = named("name", values.name, OBJECT);
  const service = named("service", values.service ?? name, SERVICE);
  const { image, sidecar, namespace, lease, secretName } = values;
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
  const replicas = wholeNumber("replicas", values.replicas ?? 3, MOST_REPLICAS);
  const options: Omit<ManifestOptions, "jobsLease" | "formerLock"> = {
    name,
    service,
    image,
    sidecar,
    check: checkOf(values),
    leaderService: leaderServiceOf(values, service),
    namespace: namespace === undefined ? undefined : named("namespace", namespace, NAMESPACE),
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
    secretName: secretName === undefined ? undefined : named("secretName", secretName, SUBDOMAIN),
    openshift: values.openshift === true,
    probePort: wholeNumber("probePort", values.probePort ?? 4040, 65_535),
    probePath: path("probePath", values.probePath ?? "/healthz"),
    readyPath: path("readyPath", values.readyPath ?? "/readyz"),
  };
  const jobsLease = jobsLeaseFor(values.jobsLease, options);
  return { ...options, jobsLease, formerLock: formerLockFor(values, { ...options, jobsLease }) };
}

/** Validates `--check` as the pods will. */
function checkOf({ check, sidecar, exec }: Values): string | undefined {
  if (typeof check !== "string") return undefined;
  if (sidecar === undefined && exec !== true) return undefined;
  probeOf(check, {});
  return check;
}

/** Validates `--leader-service` and `--leader-port`. */
function leaderServiceOf({ leaderService, leaderPort }: Values, members: string): ManifestOptions["leaderService"] {
  if (leaderService === undefined && leaderPort === undefined) return undefined;
  if (leaderService === undefined) throw new UsageError("--leader-port needs --leader-service");
  const name = named("leaderService", leaderService, SERVICE);
  if (name === members) {
    throw new UsageError(`--leader-service must differ from the name of the members' Service, got ${told(name)}`);
  }
  if (leaderPort === undefined) {
    throw new UsageError("--leader-service needs --leader-port, the TCP port on which the pods take its traffic");
  }
  return { name, port: wholeNumber("leaderPort", leaderPort, 65_535) };
}

/** Validates `--former-lock`. */
function formerLockFor(values: Values, options: Omit<ManifestOptions, "formerLock">): LockChoice | undefined {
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
  values: Values,
  name: string,
  replicas: number,
): Pick<ManifestOptions, "witness" | "outage" | "patient" | "maxReplicas" | "exec"> {
  const { witness, outage, maxReplicas, exec } = values;
  if (!witness) {
    const stray = ["outage", "patient", "maxReplicas", "exec", "formerLock"].find((each) =>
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
  const namesake = ["lease", "leaderService"].find((each) => values[each] === lease);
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
      : wholeNumber("maxReplicas", maxReplicas, MOST_REPLICAS, replicas),
    exec: exec === true,
  };
}

/**
 * Validates the voter count. A subset of voters is chosen by pod ordinal. Deployment pods have no ordinals and would
 * crash-loop.
 */
function votersOf(given: unknown, replicas: number, workload: string): number | undefined {
  const voters = given === undefined ? undefined : wholeNumber("voters", given, replicas);
  if (workload !== "deployment" || voters === replicas || (voters === undefined && replicas <= ALL_VOTE)) return voters;
  throw new UsageError(
    `A Deployment could never start: of ${replicas} replicas ${
      voters ?? CHOSEN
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
function paceOf({ interval, timeout }: Values): Pick<ManifestOptions, "interval" | "timeout"> {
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

/**
 * Imports the module that needs the optional package `kubernetes-models`. The return type is written out, because Deno
 * would also fetch that package for a type import. See scripts/release/jsr.ts.
 */
async function load(): Promise<{ manifests(options: ManifestOptions): readonly { toJSON(): unknown }[] }> {
  try {
    return await import("../../kubernetes/manifests/manifests.ts");
  } catch (error) {
    if (!isMissing(error)) throw error;
    throw new UsageError(
      'Cannot write manifests without the npm package "kubernetes-models". Only this command needs it, so it is ' +
        "not installed by default. Install it beside @polis/democracy, with --global if that is global:\n" +
        "  npm install --no-save kubernetes-models@4",
      { cause: error },
    );
  }
}

function isMissing(error: unknown): boolean {
  // `import` and `require` use different codes.
  return codeOf(error)?.endsWith("MODULE_NOT_FOUND") === true && String(error).includes("kubernetes-models");
}
