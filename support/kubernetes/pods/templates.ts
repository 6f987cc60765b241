/**
 * The pods of both systems. Each has its own service account, and its own link to the API server.
 *
 * @module
 */

import { manifestOptions } from "../../../src/cli/commands/manifest_validation.ts";
import type { ManifestValues } from "../../../src/cli/settings/manifest_settings.ts";
import { manifests } from "../../../src/kubernetes/manifests/manifests.ts";
import { podTemplate } from "../../../src/kubernetes/manifests/pod_template.ts";
import type { Json } from "../admin_client.ts";
import type { ControlPlane } from "../control_plane.ts";
import { Link } from "./link.ts";
import { electorOf, type LockResource, type Programs } from "./programs.ts";

type Variables = Readonly<Record<string, string>>;

/** What the pods of one release share. */
export interface Template {
  readonly command: readonly string[];
  readonly env: Variables;
  readonly link: Link;
  /** The container's UDP port with the name `election`, if it has one. */
  readonly port?: number;
}

/** Where pods run. */
export interface Site {
  readonly plane: ControlPlane;
  readonly namespace: string;
}

/** The name of client-go's lock. */
export const LOCK = "old";

async function grant({ plane, namespace }: Site, object: Json): Promise<void> {
  const resource = `${String(object.kind).toLowerCase()}s`;
  await plane.admin.call("POST", `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}/${resource}`, object);
}

async function templateOf(site: Site, account: string, command: readonly string[], env: Variables): Promise<Template> {
  const { plane, namespace } = site;
  await plane.admin.call("POST", `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: account } });
  const folder = await Deno.makeTempDir();
  await Deno.copyFile(plane.certificates.ca, `${folder}/ca.crt`);
  await Deno.writeTextFile(`${folder}/token`, await plane.admin.token(namespace, account));
  const link = await Link.open(plane.port);
  const server = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: String(link.port) };
  return { command, link, env: { ...server, ACCOUNT: folder, POD_NAMESPACE: namespace, ...env } };
}

/** Pods of this library, with the rights and variables that `democracy manifests --witness` gives for `settings`. */
export async function democracyPods(
  site: Site,
  { library }: Programs,
  settings: ManifestValues,
  more: Variables,
): Promise<Template> {
  const options = manifestOptions({ name: "app", image: "app", witness: true, allowNoSecret: true, ...settings });
  for (const object of manifests(options)) {
    if (object.kind.startsWith("Role")) await grant(site, object.toJSON() as Json);
  }
  const env: Record<string, string> = { LIBRARY: library, ...more };
  for (const { name, value } of podTemplate(options, {}).spec?.containers[0]?.env ?? []) {
    if (value !== undefined) env[name] = value;
  }
  const template = await templateOf(site, options.name, ["node", `${import.meta.dirname}/member.mjs`], env);
  return { ...template, port: options.port };
}

/** The pods of the release before the one that adds an election. They are ready, and do nothing. */
export function podsWithoutElection({ link }: Template): Template {
  return { command: ["sh", "-c", 'echo "$(date +%s%3N) begins ready" && exec sleep infinity'], env: {}, link };
}

/** Pods that elect with client-go. */
export async function clientGoPods(site: Site, resource: LockResource, { releaseOnCancel = false }): Promise<Template> {
  const name = "client-go";
  const rule = { apiGroups: ["", "coordination.k8s.io"], resources: [resource], verbs: ["get", "create", "update"] };
  await grant(site, { kind: "Role", metadata: { name }, rules: [rule] });
  await grant(site, {
    kind: "RoleBinding",
    metadata: { name },
    roleRef: { kind: "Role", name },
    subjects: [{ kind: "ServiceAccount", name }],
  });
  return await templateOf(site, name, [electorOf(resource)], {
    LOCK: `${resource}/${LOCK}`,
    RELEASE_ON_CANCEL: String(releaseOnCancel),
  });
}
