/**
 * Reads the pods behind a Service from EndpointSlices and Endpoints.
 *
 * @module
 */

import { canonicalHost, formatAddress } from "../base/address.ts";
import { at, listAt, textAt } from "./json.ts";
import { CLUSTER_SIZE } from "./labels.ts";

/** Which pods count as voters: running, serving or ready pods. */
export type Including = "running" | "serving" | "ready";

/** Rules for extracting addresses. */
export interface EndpointRules {
  readonly port: number;
  readonly including: Including;
}

/** The pods that were found. */
export interface Found {
  /** Distinct canonical `ip:port` addresses by family. A pod of a dual-stack Service appears in both sets. */
  readonly ipv4: ReadonlySet<string>;
  readonly ipv6: ReadonlySet<string>;
  /** The pods' names by address. */
  readonly names: ReadonlyMap<string, string>;
  /** The addresses of the pods that are being deleted. Empty for Endpoints, which lack this information. */
  readonly terminating: ReadonlySet<string>;
  /**
   * Whether each pod passes its readiness probe, by address, if its endpoint has the condition `serving`. The condition
   * `ready` cannot tell, because `publishNotReadyAddresses` makes it always true. Empty for Endpoints.
   */
  readonly serving: ReadonlyMap<string, boolean>;
  /** The zones of the pods' nodes by address. Empty for Endpoints, which lack this information. */
  readonly zones: ReadonlyMap<string, string>;
  /**
   * The addresses of the pods that are listed with the election's port. If the Service's `targetPort` is a name, a pod
   * that declares no port of that name is listed without it.
   */
  readonly withPort: ReadonlySet<string>;
  /** The desired replica count, if the Service has the cluster-size label. */
  readonly size: number | undefined;
}

/** One pod, as an EndpointSlice or an Endpoints object lists it. */
interface Endpoint {
  readonly ip: unknown;
  readonly name: string | undefined;
  /** A StatefulSet gives a new pod the name of the one that it replaces. */
  readonly uid: string | undefined;
  /** Whether `including` admits it. One that is left out still keeps other pods from its address. */
  readonly isIncluded: boolean;
  readonly hasPort: boolean;
  readonly zone?: string;
  readonly isTerminating?: boolean;
  readonly serving?: unknown;
}

/** The endpoints by canonical `ip:port`. Those at one address are all of one pod. */
type Pods = Map<string, { readonly family: "ipv4" | "ipv6"; readonly endpoints: Endpoint[] }>;

/**
 * Adds an endpoint, unless another pod has a better claim to its address. A pod that is stuck in Terminating stays
 * listed after its IP has gone to a new pod. One pod can be listed twice, while it moves between two slices.
 */
function collect(pods: Pods, endpoint: Endpoint, port: number): void {
  const host = typeof endpoint.ip === "string" ? canonicalHost(endpoint.ip) : undefined;
  if (host === undefined) return;
  const address = formatAddress({ ...host, port });
  const known = pods.get(address)?.endpoints;
  if (known !== undefined && isSamePod(known[0]!, endpoint)) known.push(endpoint);
  else if (known === undefined || claimOf([endpoint]) > claimOf(known)) {
    pods.set(address, { family: host.kind, endpoints: [endpoint] });
  }
}

/** An endpoint without a `targetRef` may be any pod. */
function isSamePod(one: Endpoint, other: Endpoint): boolean {
  return (["name", "uid"] as const).every((key) => one[key] === undefined || one[key] === (other[key] ?? one[key]));
}

/** Ranks the pods at one address: first one that is not terminating, and then one that is serving. */
function claimOf(endpoints: readonly Endpoint[]): number {
  return (endpoints.some(({ isTerminating }) => isTerminating) ? 0 : 2) + Number(endpoints.at(-1)!.serving !== false);
}

function foundIn(pods: Pods, size: number | undefined): Found {
  const found = {
    ipv4: new Set<string>(),
    ipv6: new Set<string>(),
    names: new Map<string, string>(),
    terminating: new Set<string>(),
    serving: new Map<string, boolean>(),
    zones: new Map<string, string>(),
    withPort: new Set<string>(),
    size,
  };
  for (const [address, { family, endpoints }] of pods) {
    for (const { name, isIncluded, hasPort, zone, isTerminating, serving } of endpoints) {
      if (!isIncluded) continue;
      found[family].add(address);
      if (name !== undefined) found.names.set(address, name);
      if (hasPort) found.withPort.add(address);
      if (zone) found.zones.set(address, zone);
      if (isTerminating) found.terminating.add(address);
      if (typeof serving === "boolean") found.serving.set(address, serving);
    }
  }
  return found;
}

/** Whether a slice or a subset has the port. */
function listsPort(group: unknown, port: number): boolean {
  return listAt(group, "ports").some((each) => at(each, "port") === port);
}

/**
 * Whether an endpoint with these conditions is included. Per the API documentation, `ready` and `serving` both default
 * to true, and `ready` means serving and not terminating.
 *
 * @example
 * ```ts
 * import { includes } from "./endpoints.ts";
 *
 * const leaving = { ready: false, serving: true, terminating: true };
 * console.log(includes("serving", leaving), includes("ready", leaving)); // true false
 * ```
 */
export function includes(including: Including, conditions: unknown): boolean {
  return including === "running" || at(conditions, including) !== false;
}

/**
 * Reads the replica count from an object's label. Slices can disagree during a change, and the larger count is the safe
 * one.
 */
function sizeWith(size: number | undefined, object: unknown): number | undefined {
  const text = textAt(object, "metadata", "labels", CLUSTER_SIZE);
  return text !== undefined && /^[1-9]\d{0,3}$/u.test(text) ? Math.max(size ?? 0, Number(text)) : size;
}

/** Reads EndpointSlices (discovery.k8s.io/v1): a Service has one or more for each family. */
export function readSlices(slices: Iterable<unknown>, rules: EndpointRules): Found {
  const pods: Pods = new Map();
  let size: number | undefined;
  for (const slice of slices) {
    if (textAt(slice, "addressType") === "FQDN") continue;
    size = sizeWith(size, slice);
    const hasPort = listsPort(slice, rules.port);
    for (const endpoint of listAt(slice, "endpoints")) {
      collect(pods, {
        // All addresses of one endpoint are the same pod, and the API says to use the first.
        ip: listAt(endpoint, "addresses")[0],
        name: textAt(endpoint, "targetRef", "name"),
        uid: textAt(endpoint, "targetRef", "uid"),
        isIncluded: includes(rules.including, at(endpoint, "conditions")),
        hasPort,
        zone: textAt(endpoint, "zone"),
        isTerminating: at(endpoint, "conditions", "terminating") === true,
        serving: at(endpoint, "conditions", "serving"),
      }, rules.port);
    }
  }
  return foundIn(pods, size);
}

/** Reads Endpoints (v1), which distinguish only ready from not ready. */
export function readEndpoints(objects: Iterable<unknown>, rules: EndpointRules): Found {
  const pods: Pods = new Map();
  let size: number | undefined;
  const lists = rules.including === "running" ? ["addresses", "notReadyAddresses"] : ["addresses"];
  for (const object of objects) {
    size = sizeWith(size, object);
    for (const subset of listAt(object, "subsets")) {
      const hasPort = listsPort(subset, rules.port);
      for (const address of lists.flatMap((list) => listAt(subset, list))) {
        const [name, uid] = [textAt(address, "targetRef", "name"), textAt(address, "targetRef", "uid")];
        collect(pods, { ip: textAt(address, "ip"), name, uid, isIncluded: true, hasPort }, rules.port);
      }
    }
  }
  return foundIn(pods, size);
}
