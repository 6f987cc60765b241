/**
 * Reads the settings that say where a member finds its peers and its witness.
 *
 * @module
 */

import { DEFAULTS } from "../../base/limits.ts";
import type { Discovery } from "../../discovery/discovery.ts";
import { formatFormerLock, formerLockIn } from "../../kubernetes/former_lock/choice.ts";
import { type Environment, type Values, withoutSecrets } from "../settings/settings.ts";
import { HAS_COMMENT, hasComment } from "../../base/typed_text.ts";
import { UsageError } from "../errors/usage_error.ts";
import { hasTable, isStore } from "../settings/witness_choice.ts";
import type { OpenStore } from "./open_store.ts";

/** Some of a member's options. The library validates them. */
export type ClusterOptions = Readonly<Record<string, unknown>>;

/** Returns the member's options for its peers and its witness, and the store that the caller must close, if any. */
export async function readClusterOptions(
  values: Values,
  environment: Environment,
): Promise<{ readonly options: ClusterOptions; readonly store?: OpenStore }> {
  const { witness, witnessDirectory, witnessProofs } = values;
  if (witnessDirectory !== undefined && !isStore(witness)) {
    throw new UsageError("--witness-directory needs --witness local:NAME, or --witness with the URL of a store");
  }
  if (witnessProofs !== undefined && (!isStore(witness) || witness.kind === "local")) {
    throw new UsageError("--witness-proofs needs --witness with the URL of a store");
  }
  if (values.formerLock !== undefined && (!witness || isStore(witness))) {
    throw new UsageError("--former-lock needs --witness kubernetes or --witness kubernetes:NAME");
  }
  if (values.leaderService && values.service === undefined) {
    throw new UsageError("--leader-service needs a pod, and --service with the Service that selects the pods");
  }
  if ((values.witnessSchema ?? values.witnessTable) !== undefined && ![witness, values.store].some(hasTable)) {
    throw new UsageError(
      "--witness-schema and --witness-table need --witness or --store with a URL of Postgres, MySQL or MongoDB",
    );
  }
  if (!isStore(witness)) return { options: await readPeers(values, environment) };
  const { openStore } = await import("./open_store.ts");
  const store = await openStore(witness, values);
  return { options: { ...await readPeers(values, environment), ...store.options }, store };
}

/**
 * Returns the cluster's name. `found` holds the options from {@linkcode readClusterOptions}. With a store there is no
 * default name, because two applications that share the store would then share one record.
 */
export function clusterOf({ cluster, election, witness }: Values, found: ClusterOptions): string {
  const name = cluster ?? election ?? found.cluster;
  if (name === undefined && isStore(witness)) {
    throw new UsageError(
      'Cannot use a store without a name for the cluster: set --cluster, DEMOCRACY_CLUSTER, or "cluster" in ' +
        "the configuration. Two applications that share the store would otherwise share one record",
    );
  }
  return String(name ?? DEFAULTS.cluster);
}

async function readPeers(values: Values, environment: Environment): Promise<ClusterOptions> {
  const { peers, service, lease, witness } = values;
  if (witness && !isStore(witness) && service === undefined) {
    throw new UsageError(
      "Cannot keep the record in a Lease without a Service: set --service or DEMOCRACY_SERVICE to the " +
        "Service that selects the pods",
    );
  }
  const inPod = service === undefined && lease === undefined ? {} : await readPod(values, environment);
  if (peers === undefined) return inPod;
  const [first, ...others] = Array.isArray(peers) ? peers : [peers];
  if (typeof first !== "string" || !first.startsWith("dns:")) return { ...inPod, peers };
  if (hasComment([first, ...others].join(" "))) throw new UsageError(`"peers" ${HAS_COMMENT}`);
  if (others.length > 0) throw new UsageError('A "dns:..." entry must be the only entry in "peers"');
  return { ...inPod, peers: await dnsDiscovery(first) };
}

async function dnsDiscovery(text: string): Promise<Discovery> {
  const [, host, digits] = /^dns:([^:]+)(?::(\d{1,5}))?$/u.exec(text) ?? [];
  if (host === undefined) {
    throw new UsageError(`A "dns:..." entry must look like dns:app.default.svc:12345, got ${JSON.stringify(text)}`);
  }
  const { dnsPeers } = await import("../../discovery/dns_peers.ts");
  return dnsPeers({ host, ...(digits === undefined ? {} : { port: Number(digits) }) });
}

/** Whether `voters` is the number of pods that vote, as it may be in Kubernetes, instead of a list of addresses. */
export function isPodsVoters({ service, voters }: Values): boolean {
  return service !== undefined && Array.isArray(voters) && voters.length === 1 && /^\d+$/u.test(String(voters[0]));
}

/**
 * Returns `--former-lock`, the Kubernetes lock of the pods that are being replaced. Its duration and namespace default
 * to `--ttl` and `--election-namespace`, the flags of the leader-elector sidecar.
 */
function formerLockOf({ formerLock, ttl, electionNamespace }: Values): string | undefined {
  if (formerLock === undefined) return undefined;
  const defaults = { duration: ttl, namespace: electionNamespace };
  return formatFormerLock(formerLockIn(formerLock, "--former-lock", defaults));
}

/** Reads the pod's options. Explicit settings override its environment. */
async function readPod(values: Values, environment: Environment): Promise<ClusterOptions> {
  const { kubernetes, kubernetesLease } = await import("../../kubernetes/mod.ts");
  const { service, port, discovery, clusterSize, quorum, lease, outage, adaptiveOutage, patient } = values;
  // If the witness is a store, ask `kubernetes()` for a Lease as the witness anyway, so that it demands no cluster
  // size. `readClusterOptions` then replaces that Lease with the store.
  const witness = isStore(values.witness) || (values.witness ?? false);
  const set = {
    DEMOCRACY_SERVICE: service,
    DEMOCRACY_PORT: port,
    DEMOCRACY_DISCOVERY: discovery,
    DEMOCRACY_OUTAGE: outage,
    DEMOCRACY_ADAPTIVE_OUTAGE: adaptiveOutage,
    DEMOCRACY_PATIENT: patient,
    // A cluster size conflicts with a witness. It is not passed on as a variable then, so that the library's error
    // names the setting `clusterSize`, which the user has set.
    CLUSTER_SIZE: witness ? undefined : clusterSize,
    DEMOCRACY_VOTERS: isPodsVoters(values) ? String(values.voters) : undefined,
  };
  // Hide the secret variables from `kubernetes()`. The secret has already been read as a setting, where a flag may
  // override its variable.
  const variables: Record<string, string | undefined> = { ...withoutSecrets(environment) };
  for (const [name, value] of Object.entries(set)) if (value !== undefined) variables[name] = String(value);
  // These two variables come only from the settings, never from the inherited environment. A command that does not
  // join, such as `status`, has neither setting, and must not renew the former lock.
  variables.DEMOCRACY_FORMER_LOCK = formerLockOf(values);
  variables.DEMOCRACY_LEADER_SERVICE = values.leaderService;
  const pod = service === undefined
    ? {}
    : kubernetes({ environment: variables, witness, ...(quorum === "none" ? { quorum } : {}) });
  return lease === undefined ? pod : { ...pod, fencing: kubernetesLease({ name: String(lease), environment }) };
}
