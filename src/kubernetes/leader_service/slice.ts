/**
 * What the EndpointSlice of the leader's Service should hold. The slice has the Service's name.
 *
 * @module
 */

import { isDeepStrictEqual } from "node:util";
import { describe } from "../../base/errors.ts";
import type { PodIdentity } from "../environment.ts";
import { at, isObject, type JsonObject, listAt, objectAt, textAt } from "../json.ts";
import { MANAGER, TOKEN } from "../labels.ts";

/** The pod to which the Service should lead. */
export interface LeaderPod extends PodIdentity {
  readonly uid?: string;
  readonly node?: string;
}

/** What a Service gets from this pod. */
export interface Offer {
  /** Empty if the pod cannot serve it. */
  readonly endpoints: readonly JsonObject[];
  readonly ports: readonly JsonObject[];
  /** Why it gets less than it asks for. */
  readonly obstacle?: string;
}

const SERVICE_NAME = "kubernetes.io/service-name";
/** Kubernetes' own controllers leave a slice alone unless this label names them. */
const MANAGED_BY = "endpointslice.kubernetes.io/managed-by";

function familyOf({ ip }: LeaderPod): string {
  return ip.includes(":") ? "IPv6" : "IPv4";
}

/** Reads a Service. */
export function offerTo(service: JsonObject, pod: LeaderPod): Offer {
  const refusal = refusalOf(service, pod);
  if (refusal !== undefined) return { endpoints: [], ports: [], obstacle: refusal };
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
    // Only the pod's own object has the numbers, and members have no right to read it.
    obstacle: named[0] &&
      `its port ${named[0].port} has the name ${describe(named[0].targetPort)} as its targetPort; write the number`,
  };
}

function refusalOf(service: JsonObject, pod: LeaderPod): string | undefined {
  if (Object.keys(objectAt(service, "spec", "selector")).length > 0) {
    return "it has a selector, so Kubernetes chooses its pods; delete it, and create it again without one";
  }
  if (textAt(service, "spec", "type") === "ExternalName") return "it has the type ExternalName, which takes no pods";
  const [families, family] = [listAt(service, "spec", "ipFamilies"), familyOf(pod)];
  if (families.length === 0 || families.includes(family)) return undefined;
  return `it has no ${family} address, as POD_IP is; create it again with "ipFamilies: [${family}]"`;
}

/** Returns why this pod must not write to the slice of the Service `name`, if it must not. */
export function obstacleIn(slice: JsonObject, name: string, pod: LeaderPod): string | undefined {
  const manager = textAt(slice, "metadata", "labels", MANAGED_BY);
  if (manager !== MANAGER) {
    return `the EndpointSlice "${name}" is managed by ${manager === undefined ? "someone else" : describe(manager)}; ` +
      "delete it, or choose another name";
  }
  // Kubernetes does not let this field change.
  if (slice.addressType === familyOf(pod)) return undefined;
  return `the EndpointSlice "${name}" is not for ${familyOf(pod)}, as POD_IP is; delete it`;
}

/**
 * Returns what server-side apply needs to create the slice. Such a request cannot be conditional, so it mentions no
 * endpoints: if it arrives late, it then leaves the next leader's alone.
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
 * Returns the slice with the offer, or undefined if it has it. The result keeps the resource version.
 *
 * The token makes each lead write, even if the slice still names its pod. That write changes the version, and so voids
 * any that an earlier leader has on the way. Tokens are never compared by size, because they can begin anew.
 */
export function sliceWith(slice: JsonObject, service: JsonObject, offer: Offer, token: number): JsonObject | undefined {
  const [name, uid] = ["name", "uid"].map((field) => textAt(service, "metadata", field));
  // Kubernetes is about to delete a slice whose owner is an earlier Service of this name.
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

/** Leaves out the fields that a server or a webhook may add or drop, so that those cause no writes. */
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
