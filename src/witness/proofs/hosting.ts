/**
 * Tells whether a hosting platform runs this process as a service. Asking never makes Deno prompt the user.
 *
 * @module
 */

import { closeSync, constants, openSync } from "node:fs";
import { builtin, IS_WINDOWS } from "../../base/builtin.ts";
import { optional, optionalVariable } from "../../base/permission.ts";

const FLY = "FLY_MACHINE_ID";
const PLATFORM_VARIABLES = [
  "KUBERNETES_SERVICE_HOST",
  "ECS_CONTAINER_METADATA_URI_V4",
  "K_SERVICE", // Cloud Run's services
  "CLOUD_RUN_JOB",
  "CLOUD_RUN_WORKER_POOL",
  "DYNO", // Heroku
  FLY,
  "RAILWAY_REPLICA_ID",
  "RENDER_INSTANCE_ID",
  "CONTAINER_APP_REPLICA_NAME", // Azure Container Apps
];

/**
 * Set by test runners, and by CI systems whose jobs can run on a platform. A variable that a service may have too does
 * not belong here: images set `CI` for their build tools, and a client of Jenkins has `JENKINS_URL`.
 */
export const TEST_VARIABLES: readonly string[] = [
  "NODE_TEST_CONTEXT",
  "JEST_WORKER_ID",
  "VITEST",
  "bamboo_planKey",
  "BITBUCKET_STEP_UUID",
  "BUILDKITE",
  "CF_BUILD_ID", // Codefresh
  "CI_PIPELINE_NUMBER", // Woodpecker
  "CIRCLECI",
  "CIRRUS_CI",
  "CODEBUILD_BUILD_ID",
  "DRONE",
  "EXECUTOR_NUMBER", // Jenkins
  "GITEA_ACTIONS",
  "GITHUB_ACTIONS",
  "GITLAB_CI",
  "GO_PIPELINE_LABEL", // GoCD
  "HARNESS_BUILD_ID",
  "HEROKU_TEST_RUN_ID",
  "PROW_JOB_ID",
  "SCREWDRIVER",
  "SEMAPHORE",
  "TEAMCITY_VERSION",
  "TF_BUILD", // Azure Pipelines
  "TRAVIS",
  "VELA",
];

const CONTROLLING_TERMINAL = "/dev/tty";

/** Returns the variable which shows that this process runs on a hosting platform, if there is one. */
export function platformVariable(): string | undefined {
  // Firebase's emulator sets Cloud Run's variable on the developer's machine.
  if (optionalVariable("FUNCTIONS_EMULATOR") === "true") return undefined;
  return PLATFORM_VARIABLES.find(optionalVariable);
}

/**
 * Returns the variable which shows that a hosting platform runs this process as a service, if there is one. A test, a
 * CI job or a terminal on such a platform is no service, and has no replicas.
 */
export function hostingVariable(): string | undefined {
  const found = platformVariable();
  if (found === undefined || TEST_VARIABLES.some(isSwitchedOn) || hasControllingTerminal()) return undefined;
  // The streams show the terminal of a detached child, and that of a process which cannot open its controlling
  // terminal. Fly gives each service the machine's console as its input, so the input shows nothing there.
  const streams = optionalVariable(FLY) ? [1, 2] : [0, 1, 2];
  return streams.some((descriptor) => builtin("node:tty").isatty(descriptor)) ? undefined : found;
}

/** Whether this process descends from a terminal's shell. False on Windows, and without the permission to ask. */
export function hasControllingTerminal(): boolean {
  if (IS_WINDOWS) return false;
  return optional({ name: "read", path: CONTROLLING_TERMINAL }, () => {
    // A blocking open of a serial console would wait for its carrier.
    closeSync(openSync(CONTROLLING_TERMINAL, constants.O_RDONLY | constants.O_NONBLOCK));
    return true;
  }) ?? false;
}

function isSwitchedOn(variable: string): boolean {
  return !["", "false"].includes(optionalVariable(variable)?.toLowerCase() ?? "");
}
