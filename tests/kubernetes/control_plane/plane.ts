/**
 * Provides a real control plane for a test file, or the reason why none is available.
 *
 * @module
 */

import { ensureBinaries } from "../../../support/kubernetes/binaries.ts";
import { ControlPlane } from "../../../support/kubernetes/control_plane.ts";
import type { Json } from "../../../support/kubernetes/admin_client.ts";
import { UnavailableError } from "../../../support/kubernetes/unavailable_error.ts";
import { obtain } from "../../../support/kubernetes/build.ts";
import { onPath } from "../../../support/kubernetes/program_cache.ts";

// The servers and kubectl inherit this, and spend less of their short lives collecting garbage.
Deno.env.set("GOGC", "400");

/** Obtains programs before any test begins, so that a build counts against no time limit. Returns why it cannot. */
export async function available<Found>(
  obtain: (say: (line: string) => void) => Promise<Found>,
): Promise<Found | UnavailableError> {
  try {
    return await obtain((line) => console.log(`control plane: ${line}`));
  } catch (error) {
    if (error instanceof UnavailableError) return error;
    throw error;
  }
}

/** Registers a test that is skipped, with the reason in its name. */
export function skip(name: string, { message }: UnavailableError): void {
  Deno.test(`control plane: ${name} (skipped: ${message.split("\n")[0]})`, { ignore: true }, () => {});
}

/** etcd and kube-apiserver, or why this machine has none. */
export const BINARIES = await available(ensureBinaries);

/** Returns the path of kubectl, or why this machine has none, or no control plane. */
export async function findKubectl(): Promise<string | UnavailableError> {
  if (BINARIES instanceof UnavailableError) return BINARIES;
  return await onPath("kubectl") ?? await available((say) => obtain("kubectl", say));
}

/** Returns the flags with which kubectl is the administrator, and keeps its cache in `folder`. */
export function kubectlFlags({ url, certificates }: ControlPlane, folder: string): string[] {
  return [
    `--server=${url}`,
    `--certificate-authority=${certificates.ca}`,
    `--client-certificate=${certificates.adminCertificate}`,
    `--client-key=${certificates.adminKey}`,
    `--cache-dir=${folder}/cache`,
  ];
}

/** Registers a test with its own control plane, which is stopped afterwards. */
export function planeTest(name: string, body: (plane: ControlPlane, t: Deno.TestContext) => Promise<void>): void {
  if (BINARIES instanceof UnavailableError) return skip(name, BINARIES);
  Deno.test(`control plane: ${name}`, async (t) => {
    const plane = await ControlPlane.start(BINARIES);
    await body(plane, t).finally(() => plane.stop());
  });
}

/** An RBAC rule for a test's service account. */
export type Rule = {
  readonly apiGroups: string[];
  readonly resources: string[];
  readonly resourceNames?: string[];
  readonly verbs: string[];
};

/** Allows listing and watching EndpointSlices. */
export const SLICES: Rule = {
  apiGroups: ["discovery.k8s.io"],
  resources: ["endpointslices"],
  verbs: ["list", "watch"],
};
/** Allows listing and watching Endpoints. */
export const ENDPOINTS: Rule = { apiGroups: [""], resources: ["endpoints"], verbs: ["list", "watch"] };
/** Allows minting tokens on the Lease `app`. */
export const LEASES: Rule = {
  apiGroups: ["coordination.k8s.io"],
  resources: ["leases"],
  resourceNames: ["app"],
  verbs: ["get", "create", "update"],
};

/** Creates a namespace. */
export async function makeNamespace(plane: ControlPlane, name: string): Promise<void> {
  await plane.admin.call("POST", "/api/v1/namespaces", { apiVersion: "v1", kind: "Namespace", metadata: { name } });
}

/** Creates the service account `app`. */
export async function makeServiceAccount(plane: ControlPlane, namespace: string): Promise<void> {
  await plane.admin.call("POST", `/api/v1/namespaces/${namespace}/serviceaccounts`, {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: { name: "app" },
  });
}

/** Grants the rules to the service account `app`. */
export async function allow(plane: ControlPlane, namespace: string, rules: readonly Rule[]): Promise<void> {
  const api = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`;
  const apiVersion = "rbac.authorization.k8s.io/v1";
  await plane.admin.call("POST", `${api}/roles`, { apiVersion, kind: "Role", metadata: { name: "app" }, rules });
  await plane.admin.call("POST", `${api}/rolebindings`, {
    apiVersion,
    kind: "RoleBinding",
    metadata: { name: "app" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "app" },
    subjects: [{ kind: "ServiceAccount", name: "app", namespace }],
  });
}

/** The files that kubelet would mount into a pod: `token`, `ca.crt` and `namespace`. */
export class Mount {
  /** The directory that contains the files. */
  readonly folder: string;
  readonly #plane: ControlPlane;
  readonly #namespace: string;

  private constructor(plane: ControlPlane, namespace: string, folder: string) {
    this.#plane = plane;
    this.#namespace = namespace;
    this.folder = folder;
  }

  /** Writes the folder, with a fresh token. */
  static async make(plane: ControlPlane, namespace: string): Promise<Mount> {
    const mount = new Mount(plane, namespace, await Deno.makeTempDir({ prefix: "democracy_mount_" }));
    await Deno.copyFile(plane.certificates.ca, `${mount.folder}/ca.crt`);
    await Deno.writeTextFile(`${mount.folder}/namespace`, namespace);
    await mount.rotate();
    return mount;
  }

  /** Replaces the token atomically, as kubelet does. */
  async rotate(): Promise<void> {
    await Deno.writeTextFile(`${this.folder}/token.new`, await this.#plane.admin.token(this.#namespace, "app"));
    await Deno.rename(`${this.folder}/token.new`, `${this.folder}/token`);
  }

  async remove(): Promise<void> {
    await Deno.remove(this.folder, { recursive: true });
  }
}

/** Creates a namespace with the service account `app`, grants it the rules, and mounts its token. */
export async function makePodAccess(plane: ControlPlane, namespace: string, rules: readonly Rule[]): Promise<Mount> {
  await makeNamespace(plane, namespace);
  await makeServiceAccount(plane, namespace);
  if (rules.length > 0) await allow(plane, namespace, rules);
  return await Mount.make(plane, namespace);
}

/** A pod as a slice lists it. */
export interface Listed {
  readonly name: string;
  readonly ip: string;
  readonly conditions?: { readonly ready?: boolean; readonly serving?: boolean; readonly terminating?: boolean };
}

/** An EndpointSlice of the Service `app`, as the endpoint slice controller writes it. */
export function sliceOf(name: string, pods: readonly Listed[], addressType = "IPv4"): Json {
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { name, labels: { "kubernetes.io/service-name": "app" } },
    addressType,
    ports: [{ name: "election", port: 12345, protocol: "UDP" }],
    endpoints: pods.map(({ name, ip, conditions = { ready: true } }) => ({
      addresses: [ip],
      conditions,
      targetRef: { kind: "Pod", name },
    })),
  };
}

/** Creates the slice, or replaces it. */
export async function putSlice(plane: ControlPlane, namespace: string, slice: Json): Promise<void> {
  const folder = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`;
  const path = `${folder}/${(slice.metadata as Json).name}`;
  const { status } = await plane.admin.request("GET", path);
  if (status === 404) await plane.admin.call("POST", folder, slice);
  else await plane.admin.call("PUT", path, slice);
}

export async function deleteSlice(plane: ControlPlane, namespace: string, name: string): Promise<void> {
  await plane.admin.call("DELETE", `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices/${name}`);
}
