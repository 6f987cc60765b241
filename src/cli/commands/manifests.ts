/**
 * `democracy manifests`: prints the Kubernetes objects that an application needs for an election, as YAML for `kubectl
 * apply -f -`.
 *
 * @module
 */

import { mkdir, writeFile } from "node:fs/promises";
import process from "node:process";
import { stringify } from "yaml";
import { codeOf } from "../../base/error_code.ts";
import { type ManifestOptions, usesApi } from "../../kubernetes/manifests/manifest_options.ts";
import { kustomizeBase } from "../../kubernetes/manifests/kustomization.ts";
import { isCommand } from "../check/probe.ts";
import type { ManifestValues } from "../settings/manifest_settings.ts";
import { complain, say } from "../output/terminal.ts";
import { UsageError } from "../errors/usage_error.ts";
import { manifestOptions, STOP_FIRST } from "./manifest_validation.ts";

/** Prints the manifests that the settings describe, or writes them into files; resolves with the exit code. */
export async function printManifests(values: ManifestValues): Promise<number> {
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
function adviceOnVoters({ witness, replicas }: ManifestOptions, given: ManifestValues): readonly string[] {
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
  const { networkPolicy, discovery, witness, leaderService, sidecar, check, formerLock } = options;
  const advice: string[] = [];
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

/** Kubernetes reads YAML 1.1, in which a bare `no` or `on` is a boolean. */
function yamlOf(documents: readonly unknown[]): string {
  return documents.map((document) => stringify(document, { lineWidth: 0, compat: "yaml-1.1" })).join("---\n");
}

async function writeKustomization(options: ManifestOptions, folder: string): Promise<void> {
  const files = kustomizeBase(options, await plainObjects(options));
  await mkdir(folder, { recursive: true });
  for (const [name, documents] of Object.entries(files)) await writeFile(`${folder}/${name}`, yamlOf(documents));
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
        `not installed by default. ${installAdvice()}`,
      { cause: error },
    );
  }
}

/** Says how to install `kubernetes-models`. In a Deno project, `npm install` would break the `npm:` imports. */
function installAdvice(): string {
  return "deno" in process.versions
    ? "At the root of your project or workspace, run\n  deno add npm:kubernetes-models@5"
    : "Install it beside @polis/democracy, with --global if that is global:\n  npm install --no-save kubernetes-models@5";
}

function isMissing(error: unknown): boolean {
  // `import` and `require` use different codes.
  return codeOf(error)?.endsWith("MODULE_NOT_FOUND") === true && String(error).includes("kubernetes-models");
}
