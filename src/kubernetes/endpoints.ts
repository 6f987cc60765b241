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

interface Collector {
  readonly ipv4: Set<string>;
  readonly ipv6: Set<string>;
  readonly names: Map<string, string>;
  readonly terminating: Set<string>;
  readonly serving: Map<string, boolean>;
  readonly zones: Map<string, string>;
  readonly withPort: Set<string>;
  size: number | undefined;
}

function collector(): Collector {
  return {
    ipv4: new Set(),
    ipv6: new Set(),
    names: new Map(),
    terminating: new Set(),
    serving: new Map(),
    zones: new Map(),
    withPort: new Set(),
    size: undefined,
  };
}

/** One pod, as an EndpointSlice or an Endpoints object lists it. */
interface Endpoint {
  readonly ip: unknown;
  readonly name: string | undefined;
  readonly hasPort: boolean;
  readonly zone?: string;
  readonly isTerminating?: boolean;
  readonly serving?: unknown;
}

function collect(found: Collector, { ip, name, hasPort, zone, isTerminating, serving }: Endpoint, port: number): void {
  const host = typeof ip === "string" ? canonicalHost(ip) : undefined;
  if (host === undefined) return;
  const address = formatAddress({ ...host, port });
  found[host.kind].add(address);
  if (name !== undefined) found.names.set(address, name);
  if (hasPort) found.withPort.add(address);
  if (zone) found.zones.set(address, zone);
  if (isTerminating) found.terminating.add(address);
  if (typeof serving === "boolean") found.serving.set(address, serving);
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
function readSize(found: Collector, object: unknown): void {
  const text = textAt(object, "metadata", "labels", CLUSTER_SIZE);
  if (text === undefined || !/^[1-9]\d{0,3}$/u.test(text)) return;
  found.size = Math.max(found.size ?? 0, Number(text));
}

/** Reads EndpointSlices (discovery.k8s.io/v1): a Service has one or more for each family. */
export function readSlices(slices: Iterable<unknown>, rules: EndpointRules): Found {
  const found = collector();
  for (const slice of slices) {
    if (textAt(slice, "addressType") === "FQDN") continue;
    readSize(found, slice);
    const hasPort = listsPort(slice, rules.port);
    for (const endpoint of listAt(slice, "endpoints")) {
      if (!includes(rules.including, at(endpoint, "conditions"))) continue;
      collect(found, {
        // All addresses of one endpoint are the same pod, and the API says to use the first.
        ip: listAt(endpoint, "addresses")[0],
        name: textAt(endpoint, "targetRef", "name"),
        hasPort,
        zone: textAt(endpoint, "zone"),
        isTerminating: at(endpoint, "conditions", "terminating") === true,
        serving: at(endpoint, "conditions", "serving"),
      }, rules.port);
    }
  }
  return found;
}

/** Reads Endpoints (v1), which distinguish only ready from not ready. */
export function readEndpoints(objects: Iterable<unknown>, rules: EndpointRules): Found {
  const found = collector();
  const lists = rules.including === "running" ? ["addresses", "notReadyAddresses"] : ["addresses"];
  for (const object of objects) {
    readSize(found, object);
    for (const subset of listAt(object, "subsets")) {
      const hasPort = listsPort(subset, rules.port);
      for (const address of lists.flatMap((list) => listAt(subset, list))) {
        collect(found, { ip: textAt(address, "ip"), name: textAt(address, "targetRef", "name"), hasPort }, rules.port);
      }
    }
  }
  return found;
}
