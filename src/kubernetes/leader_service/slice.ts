/**
 * Computes the EndpointSlice that points a Service at the leader's pod. The slice has the same name as the Service.
 *
 * @module
 */

import { isDeepStrictEqual } from "node:util";
import { describe } from "../../base/errors.ts";
import type { PodIdentity } from "../environment.ts";
import { at, isObject, type JsonObject, listAt, objectAt, textAt } from "../json.ts";
import { MANAGER, TOKEN } from "../labels.ts";

/** The pod that should receive the Service's traffic. */
export interface LeaderPod extends PodIdentity {
  readonly uid?: string;
  readonly node?: string;
}

/** The endpoints and ports that this pod can put into a Service's slice. */
export interface Offer {
  /** This pod, or nothing if the pod cannot serve the Service. */
  readonly endpoints: readonly JsonObject[];
  readonly ports: readonly JsonObject[];
  /** Why the pod cannot serve the Service, or one of its ports. It is worded for the log. */
  readonly problem?: string;
}

const SERVICE_NAME = "kubernetes.io/service-name";
/** Kubernetes' own controllers leave a slice alone unless this label names them. */
const MANAGED_BY = "endpointslice.kubernetes.io/managed-by";

function familyOf({ ip }: LeaderPod): string {
  return ip.includes(":") ? "IPv6" : "IPv4";
}

/** Returns what this pod can put into the slice, given the Service's ports, type and IP families. */
export function offerTo(service: JsonObject, pod: LeaderPod): Offer {
  const refusal = refusalOf(service, pod);
  if (refusal !== undefined) return { endpoints: [], ports: [], problem: refusal };
  const asked = listAt(service, "spec", "ports").filter(isObject);
  const named = asked.filter(({ targetPort }) => typeof targetPort === "string");
  const { name, namespace, uid, node } = pod;
  return {
    endpoints: [{
      addresses: [pod.ip],
      conditions: { ready: true },
      targetRef: { kind: "Pod", namespace, name, ...uid !== undefined && { uid } },
      ...node !== undefined && { nodeName: node },
    }],
    ports: asked.filter((port) => !named.includes(port)).map((each) => {
      const { name = "", protocol = "TCP", port, targetPort = port, appProtocol } = each;
      return { name, protocol, port: targetPort, ...appProtocol !== undefined && { appProtocol } };
    }),
    // A named `targetPort` cannot be served. Its number is only in the Pod object, which members have no permission to
    // read.
    problem: named[0] &&
      `its port ${named[0].port} has the name ${describe(named[0].targetPort)} as its targetPort; write the number`,
  };
}

function refusalOf(service: JsonObject, pod: LeaderPod): string | undefined {
  if (Object.keys(objectAt(service, "spec", "selector")).length > 0) {
    return "it has a selector, so Kubernetes chooses its pods; name a new Service without one";
  }
  if (textAt(service, "spec", "type") === "ExternalName") return "it has the type ExternalName, which takes no pods";
  const families = listAt(service, "spec", "ipFamilies");
  const family = familyOf(pod);
  if (families.length === 0 || families.includes(family)) return undefined;
  return `it has no ${family} address, as POD_IP is; name a new Service with "ipFamilies: [${family}]"`;
}

/** Returns why this pod must not write to the slice of the Service `name`, if it must not. */
export function whyNotWritable(slice: JsonObject, name: string, pod: LeaderPod): string | undefined {
  const manager = textAt(slice, "metadata", "labels", MANAGED_BY);
  if (manager !== MANAGER) {
    return `the EndpointSlice "${name}" is managed by ${manager === undefined ? "someone else" : describe(manager)}; ` +
      "delete it, or choose another name";
  }
  // A slice's `addressType` cannot be changed, so a slice of the wrong IP family has to be deleted.
  if (slice.addressType === familyOf(pod)) return undefined;
  return `the EndpointSlice "${name}" is not for ${familyOf(pod)}, as POD_IP is; delete it`;
}

/**
 * Returns the body of the server-side apply that creates the slice. That request cannot be made conditional, so the
 * body has no `endpoints` field. If the request arrives late, it then leaves the endpoints of a later leader alone.
 */
export function emptySlice(name: string, service: JsonObject, pod: LeaderPod): JsonObject {
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      name,
      labels: { [SERVICE_NAME]: name, [MANAGED_BY]: MANAGER },
      ownerReferences: [{ apiVersion: "v1", kind: "Service", name, uid: textAt(service, "metadata", "uid") }],
    },
    addressType: familyOf(pod),
  };
}

/**
 * Returns the slice updated with the offer and the fencing token, or undefined if it needs no change. The result keeps
 * the resource version, so writing it is conditional.
 *
 * Because the token is stored, every new leadership writes once, even if the slice already points at its pod. That
 * write changes the resource version, so any delayed write of an earlier leader fails. Tokens are only compared for
 * equality, because their sequence can start again from a lower number.
 */
export function sliceWith(slice: JsonObject, service: JsonObject, offer: Offer, token: number): JsonObject | undefined {
  const [name, uid] = ["name", "uid"].map((field) => textAt(service, "metadata", field));
  // If the Service was deleted and created again, the slice still has the old uid as its owner, and Kubernetes would
  // garbage-collect it. Make the current Service the owner.
  const owners = listAt(slice, "metadata", "ownerReferences").filter(isObject)
    .map((owner) => owner.kind === "Service" && owner.name === name ? { ...owner, uid } : owner);
  const metadata = {
    ...objectAt(slice, "metadata"),
    labels: { ...objectAt(slice, "metadata", "labels"), [SERVICE_NAME]: name },
    annotations: { ...objectAt(slice, "metadata", "annotations"), [TOKEN]: String(token) },
    ...owners.length > 0 && { ownerReferences: owners },
  };
  const next = { ...slice, metadata, endpoints: offer.endpoints, ports: offer.ports };
  return isDeepStrictEqual(routingOf(next), routingOf(slice)) ? undefined : next;
}

/**
 * Returns the parts of a slice that are compared to decide on a write. Fields that the server or a webhook may add or
 * drop are left out, or every check would find a difference and write again.
 */
function routingOf(slice: JsonObject): unknown {
  return {
    metadata: slice.metadata,
    endpoints: listAt(slice, "endpoints").map((each) => [
      at(each, "addresses"),
      at(each, "conditions", "ready"),
      at(each, "targetRef", "name"),
    ]),
    ports: listAt(slice, "ports").map((each) =>
      ["name", "protocol", "port", "appProtocol"].map((key) => at(each, key))
    ),
  };
}
