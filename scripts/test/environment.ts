/**
 * Keeps the variables of a developer's shell from changing what the tests see.
 *
 * This module lists what to remove, because no list of what to keep would be complete: an `.npmrc` can take its token
 * from any variable, and version managers have variables of their own.
 *
 * @module
 */

type Variables = Readonly<Record<string, string>>;

/** The variables that the product reads, or a program that tests start. `*` stands for any text. */
const REMOVED = [
  // The product's settings, and the signs of a pod, a container or PM2.
  ...["DEMOCRACY_*", "ELECTOR_*", "CLUSTER_SIZE", "CRON_TZ", "VITEST", "KUBERNETES_*", "POD_*", "NODE_NAME"],
  ...["container", "ECS_CONTAINER_*", "K_SERVICE", "DYNO", "FLY_MACHINE_ID", "pm_*", "PM2_*", "kill_timeout"],
  ...["RAILWAY_REPLICA_ID", "RENDER_INSTANCE_ID", "CONTAINER_APP_REPLICA_NAME"],
  ...["CLOUD_RUN_*", "FUNCTIONS_EMULATOR"],
  // Stores and their drivers. With these, a test could reach the developer's own database or cluster.
  ...["DATABASE_URL", "PG*", "REDIS*", "MYSQL_*", "MARIADB_*", "MONGODB_*", "DENO_KV_*", "MINIO_*", "ETCD*"],
  ...["AWS_*REGION", "AWS_*PROFILE", "AWS_*ACCESS_KEY*", "AWS_SESSION_TOKEN", "AWS_ENDPOINT_URL*", "KUBECONFIG"],
  // Git sets these for a hook. With them, a test would commit to the developer's repository instead of its own.
  ...["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY", "GIT_PREFIX"],
  // The examples.
  ...["HOST", "PORT", "RELEASE", "NEXT_RUNTIME", "NEXT_PHASE"],
  // The runtimes.
  ...["NODE_ENV", "NODE_OPTIONS", "NODE_PATH", "NODE_DEBUG*", "NODE_NO_WARNINGS", "NODE_PENDING_DEPRECATION"],
  ...["NODE_TLS_REJECT_UNAUTHORIZED", "BUN_OPTIONS", "DENO_COMPAT", "DENO_CONDITIONS", "DENO_NO_PACKAGE_JSON"],
  ...["DENO_SERVE_ADDRESS", "DENO_TRACE_PERMISSIONS", "DENO_UNSTABLE_*", "DENO_V8_FLAGS", "OTEL_*"],
  // The form of a program's output.
  ...["FORCE_COLOR", "CLICOLOR_FORCE", "DEBUG", "DENO_LOG", "RUST_LOG", "LANGUAGE", "LC_*"],
];
const IS_REMOVED = new RegExp(`^(${REMOVED.join("|").replaceAll("*", ".*")})$`, "u");

/** The controls of the tests and the build, which share the product's prefix. */
const CONTROLS = /^DEMOCRACY_(CHROMIUM|CLUSTER_(EVENTS|TIMEOUT)|FAULTS|REPOSITORY|SCENES|STEADY_SECONDS|TARBALL)$/u;

/** Without these, programs would use the time zone and the language of the machine. */
const FIXED = { TZ: "UTC", LANG: "C.UTF-8" };

/** The flags in `NODE_OPTIONS` that npm may need to reach its registry. */
const FETCH_FLAGS = /--use-(?:\w+-ca|env-proxy)|--dns-result-order[= ]\w+|--no-network-family-autoselection/gu;

/** Where the tests' servers listen. Some clients do not understand a range. */
const LOOPBACK = ["localhost", "127.0.0.1", "127.0.0.0/8", "0.0.0.0", "::1"];

/** Returns the variables for the tests, given those of the user. */
export function isolated(given: Variables): Variables {
  const kept = Object.entries(given).filter(([name]) => CONTROLS.test(name) || !IS_REMOVED.test(name));
  const flags = given.NODE_OPTIONS?.match(FETCH_FLAGS);
  return {
    ...Object.fromEntries(kept),
    ...FIXED,
    ...flags && { NODE_OPTIONS: flags.join(" ") },
    ...proxyBypass(given),
  };
}

/** Packages still come through the user's proxy, but that proxy cannot reach the tests' servers. */
function proxyBypass(given: Variables): Variables {
  if (!Object.keys(given).some((name) => /^(https?|all)_proxy$/iu.test(name))) return {};
  const own = [given.NO_PROXY, given.no_proxy].join().match(/[^\s,]+/gu) ?? [];
  // For curl and Python, the wildcard must stand alone.
  const hosts = own.some((host) => host === "*") ? "*" : [...new Set([...own, ...LOOPBACK])].join();
  return { NO_PROXY: hosts, no_proxy: hosts };
}

/** Changes this process's variables, so that every program that it starts afterwards is isolated. */
export function isolateEnvironment(): void {
  const given = Deno.env.toObject();
  const wanted = isolated(given);
  for (const name of Object.keys(given)) if (!Object.hasOwn(wanted, name)) Deno.env.delete(name);
  for (const [name, value] of Object.entries(wanted)) if (value !== given[name]) Deno.env.set(name, value);
}
