/**
 * Creates a member from CLI settings.
 *
 * @module
 */

import { Democracy } from "../api/democracy.ts";
import type { Discovery } from "../discovery/discovery.ts";
import { DEFAULTS } from "../base/limits.ts";
import type { Logger } from "../base/logger.ts";
import type { WitnessChoice } from "../kubernetes/witness_choice.ts";
import type { Options } from "../options/options.ts";
import { followSecretFile } from "../options/secret_file.ts";
import { refuseEmptySecret, secretsOfFile } from "../options/secret_text.ts";
import { type LeaveListener, withLeaveListener } from "../ipc/prepared_leave.ts";
import { CheckedDemocracy } from "./check/checked_democracy.ts";
import { readCheck } from "./check/health_check.ts";
import { type Environment, type Indirect, MEMBER_SETTINGS, type Values, withoutSecrets } from "./settings.ts";
import { complain, complainOf } from "./terminal.ts";
import { UsageError } from "./usage_error.ts";

/** A member and the options that its callers need. */
export interface Member {
  readonly democracy: Democracy;
  readonly cluster: string;
  /** The heartbeat interval in ms. */
  readonly interval: number;
  /** The timeout in ms. */
  readonly timeout: number;
  /** Whether it has a witness. It must then close gracefully, or the next leader may wait for one `outage`. */
  readonly hasWitness: boolean;
}

/** Settings that do not map directly to library options. */
const READ_HERE: Readonly<Record<Indirect | "peers" | "secret" | "witness", true>> = {
  witness: true,
  peers: true,
  secret: true,
  secretFile: true,
  election: true,
  service: true,
  port: true,
  discovery: true,
  lease: true,
  check: true,
  checkInterval: true,
  checkTimeout: true,
};

/** Writes the library's warnings and errors to stderr. */
const logger: Logger = {
  debug: () => {},
  info: () => {},
  warn: tell,
  error: tell,
};

function tell(message: string, ...[cause]: unknown[]): void {
  if (cause === undefined) complain(message);
  else complainOf(cause, message);
}

/**
 * Joins the election that the settings describe.
 *
 * Throws a UsageError, TypeError or RangeError that says which setting is missing or wrong.
 */
export async function startMember(values: Values, environment: Environment, onLeave?: LeaveListener): Promise<Member> {
  const given = Object.fromEntries(
    MEMBER_SETTINGS.filter(({ name }) => values[name] !== undefined && !Object.hasOwn(READ_HERE, name))
      .map(({ name }) => [name, values[name]]),
  );
  const pace = readPace(values);
  const found = await readPeers(values, environment);
  const cluster = values.cluster ?? values.election ?? found.cluster ?? DEFAULTS.cluster;
  // In a pod, `voters` is a count and has already been read with the pod's environment.
  if (isPodsVoters(values)) delete given.voters;
  const options = {
    ...found,
    ...given,
    ...readSecrets(values, environment),
    ...pace,
    cluster,
    logger,
    // The commands handle signals themselves.
    signals: [],
  };
  if (!isComplete(options)) {
    throw new UsageError(
      'Cannot join without peers: set --peers alpha:12345,beta:12345,gamma:12345, DEMOCRACY_PEERS, or "peers" in the ' +
        "configuration; in Kubernetes, --service is enough",
    );
  }
  const joining = withLeaveListener(options, onLeave);
  const check = readCheck(values, environment);
  const democracy = check === undefined ? new Democracy(joining) : new CheckedDemocracy(joining, check, complain);
  if (values.secretFile !== undefined) {
    followSecretFile(String(values.secretFile), options.secret, {
      update: (changes) => democracy.update(changes),
      info: complain,
      warn: tell,
    });
  }
  const { interval = DEFAULTS.interval, timeout = DEFAULTS.timeout } = options;
  return { democracy, cluster: String(cluster), interval, timeout, hasWitness: options.witness !== undefined };
}

/** Whether the required options are present. The library validates the rest. */
function isComplete(options: object): options is Options {
  return "peers" in options;
}

/** Derives timings from `ttl`, the leader-elector sidecar's name for the lease duration. */
function readPace({ interval, timeout, ttl }: Values): Values {
  if (typeof ttl !== "number") return {};
  return { timeout: timeout ?? ttl, interval: interval ?? Math.max(10, Math.floor(ttl / 5)) };
}

function readSecrets({ secret, secretFile }: Values, environment: Environment): Values {
  if (secret === undefined && secretFile === undefined) refuseEmptySecret(environment);
  if (secretFile === undefined) return secret === undefined ? {} : { secret };
  if (secret !== undefined) {
    throw new UsageError("Cannot join with both secret and secretFile: put all secrets into the file, one per line");
  }
  return { secret: secretsOfFile(String(secretFile)) };
}

async function readPeers(values: Values, environment: Environment): Promise<Values> {
  const { peers, service, lease, witness } = values;
  if (witness && service === undefined) {
    throw new UsageError(
      "Cannot keep the record in a Lease without a Service: set --service or DEMOCRACY_SERVICE to the headless " +
        "Service that selects the pods",
    );
  }
  const inPod = service === undefined && lease === undefined ? {} : await readPod(values, environment);
  if (peers === undefined) return inPod;
  const [first, ...others] = Array.isArray(peers) ? peers : [peers];
  if (typeof first !== "string" || !first.startsWith("dns:")) return { ...inPod, peers };
  if (others.length > 0) throw new UsageError('A "dns:..." entry must be the only entry in "peers"');
  return { ...inPod, peers: await dnsDiscovery(first) };
}

async function dnsDiscovery(text: string): Promise<Discovery> {
  const [, host, digits] = /^dns:([^:]+)(?::(\d{1,5}))?$/u.exec(text) ?? [];
  if (host === undefined) {
    throw new UsageError(`A "dns:..." entry must look like dns:app.default.svc:12345, got ${JSON.stringify(text)}`);
  }
  const { dnsPeers } = await import("../discovery/dns_peers.ts");
  return dnsPeers({ host, ...(digits === undefined ? {} : { port: Number(digits) }) });
}

function isPodsVoters({ service, voters }: Values): boolean {
  return service !== undefined && Array.isArray(voters) && voters.length === 1 && /^\d+$/u.test(String(voters[0]));
}

/** Reads the pod's options. Explicit settings override its environment. */
async function readPod(values: Values, environment: Environment): Promise<Values> {
  const { kubernetes, kubernetesLease } = await import("../kubernetes/mod.ts");
  const { service, port, discovery, clusterSize, quorum, lease, outage, patient } = values;
  const witness = (values.witness ?? false) as WitnessChoice;
  const set = {
    DEMOCRACY_SERVICE: service,
    DEMOCRACY_PORT: port,
    DEMOCRACY_DISCOVERY: discovery,
    DEMOCRACY_OUTAGE: outage,
    DEMOCRACY_PATIENT: patient,
    // Beside a witness the library refuses the setting, by its own name.
    CLUSTER_SIZE: witness ? undefined : clusterSize,
    DEMOCRACY_VOTERS: isPodsVoters(values) ? String(values.voters) : undefined,
  };
  // The settings already include the secret, and a flag may override its variable.
  const variables: Record<string, string | undefined> = { ...withoutSecrets(environment) };
  for (const [name, value] of Object.entries(set)) if (value !== undefined) variables[name] = String(value);
  const pod = service === undefined
    ? {}
    : kubernetes({ environment: variables, witness, ...(quorum === "none" ? { quorum } : {}) });
  return lease === undefined ? pod : { ...pod, fencing: kubernetesLease({ name: String(lease), environment }) };
}
