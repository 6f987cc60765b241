/**
 * Builds the cluster's images. The application is the program in docs/kubernetes/kubernetes.md, with the packed npm
 * package. The documented `docker build` commands run with buildah, on base images made from this machine's programs.
 *
 * @module
 */

import { resolve } from "node:path";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { capture, mustRun, ROOT } from "../../../support/base/process.ts";
import { onPath } from "../../../support/kubernetes/program_cache.ts";
import { INSTALL, NPM } from "../../../support/base/runtimes.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { readExample } from "../../examples.ts";
import { copyProgram, packImage } from "./image.ts";
import { PAUSE } from "./node.ts";

/** The images' names. */
export const IMAGES = {
  node: "registry.example/app:1",
  deno: "registry.example/app-deno:1",
  sidecar: "registry.example/democracy:1",
  orders: "registry.example/orders:1",
} as const;

/** The application's folder in the documented commands. */
export const APPLICATION = "path/to/application";

/** Builds the image that a node needs for any pod, and resolves to its path. */
export async function makePauseImage(folder: string, program: string): Promise<string> {
  await mustRun("install", ["-D", program, `${folder}/pause/pause`]);
  await packImage(`${folder}/pause`, `${folder}/pause.tar`, { tag: PAUSE, entrypoint: ["/pause"] });
  return `${folder}/pause.tar`;
}

/** Builds the other images in `folder` and resolves to their paths. */
export async function makeImages(
  folder: string,
  { withHttpExample = false, withDeno = false } = {},
): Promise<readonly string[]> {
  const app = `${folder}/${APPLICATION}`;
  const tarball = await currentNpm();
  await mustRun("install", ["-Dt", `${folder}/npm`, tarball]);
  await mustRun("install", ["-D", tarball, `${app}/democracy.tgz`]);
  await Deno.symlink(`${ROOT}/scripts`, `${folder}/scripts`);
  await installApplication(app, `${folder}/builder/cache`);
  const buildHttpExample = withHttpExample ? await installHttpExample(folder, `${folder}/builder/cache`) : "";
  await Promise.all([makeBases(folder), withDeno && makeDenoImage(folder, app)]);
  await withBuildah(
    folder,
    `docker pull docker-archive:runtime.tar
    docker pull docker-archive:builder.tar
    ${await docBlock("sh", "docker build --target")}
    docker push ${IMAGES.node} docker-archive:node.tar:${IMAGES.node}
    docker push ${IMAGES.sidecar} docker-archive:sidecar.tar:${IMAGES.sidecar}
    ${buildHttpExample}`,
  );
  // The folder is in memory.
  await mustRun("rm", ["-rf", "builder", "builder.tar", "runtime", "runtime.tar", "deno"], { cwd: folder });
  // The documentation tells users to install this before they generate manifests.
  await mustRun(NPM, [...INSTALL, "kubernetes-models"], { cwd: app });
  return ["node", "sidecar", ...withDeno ? ["deno"] : [], ...withHttpExample ? ["orders"] : []].map((name) =>
    `${folder}/${name}.tar`
  );
}

/** Runs a script in which `docker` is buildah. It has no network, and its mounts and caches end with it. */
async function withBuildah(folder: string, script: string): Promise<void> {
  const setup = `for folder in /run /var/lib; do mount -t tmpfs tmpfs $folder; done
    docker() { buildah --root /var/lib/storage --runroot /run/storage --storage-driver overlay "$@"; }`;
  const apart = ["--mount", "--net", "--pid", "--kill-child", "--mount-proc"];
  const env = { BUILDAH_ISOLATION: "chroot", TMPDIR: folder };
  await mustRun("unshare", [...apart, "sh", "-ec", `${setup}\n${script}`], { cwd: folder, env, timeout: 900_000 });
}

/** Stands in for the Dockerfile's base images. The builder installs packages from its cache. */
async function makeBases(folder: string): Promise<void> {
  const dockerfile = await Deno.readTextFile(`${ROOT}/scripts/image/Dockerfile`);
  const tagOf = (name: string): string => new RegExp(`^ARG ${name}=(.+)$`, "m").exec(dockerfile)?.[1] ?? "";
  const [builder, runtime] = [`${folder}/builder`, `${folder}/runtime`];
  const node = (await capture("node", ["-p", "process.execPath"])).stdout.trim();
  await copyProgram(node, runtime, "/nodejs/bin/node");
  await packImage(runtime, `${runtime}.tar`, { tag: tagOf("RUNTIME"), entrypoint: [] });
  await copyProgram(node, builder, "/bin/node");
  for (const program of ["/bin/sh", "/usr/bin/env"]) await copyProgram(program, builder);
  const npm = await Deno.realPath(await onPath(NPM) ?? NPM);
  if (!npm.endsWith("/bin/npm-cli.js")) throw new Error(`${npm} is a wrapper, which no image can run`);
  await mustRun("cp", ["-r", resolve(npm, "../.."), `${builder}/npm`]);
  await Deno.symlink("/npm/bin/npm-cli.js", `${builder}/bin/npm`);
  const registry = (await capture(NPM, ["config", "get", "registry"])).stdout.trim();
  // The cache was filled under CI's date. Without that date, npm would want any version that has appeared since.
  const before = Deno.env.get("npm_config_before");
  const environment = [
    "HOME=/",
    "npm_config_cache=/cache",
    "npm_config_offline=true",
    `npm_config_registry=${registry}`,
    ...before ? [`npm_config_before=${before}`] : [],
  ];
  await packImage(builder, `${builder}.tar`, { tag: tagOf("NODE"), entrypoint: [], user: "0:0", environment });
}

async function makeDenoImage(folder: string, app: string): Promise<void> {
  const root = `${folder}/deno`;
  await copyProgram(Deno.execPath(), root, "/bin/deno");
  await mustRun("cp", ["-r", app, `${root}/app`]);
  await packImage(root, `${root}.tar`, {
    tag: IMAGES.deno,
    entrypoint: ["/bin/deno", "run", "-A", "--no-lock", "--node-modules-dir=manual", "--quiet"],
    command: ["/app/main.mjs"],
    environment: ["DENO_NO_UPDATE_CHECK=1"],
  });
}

/** Installs the packed package, the documented program and the sampler that observes it. Fills npm's `cache`. */
async function installApplication(folder: string, cache: string): Promise<void> {
  await Deno.writeTextFile(`${folder}/package.json`, JSON.stringify({ name: "app", private: true, type: "module" }));
  // An offline `npm ci` finds packages in the cache by their URLs in the lock file.
  const lock = ["--package-lock", "--omit-lockfile-registry-resolved=false"];
  await mustRun(NPM, [...INSTALL, ...lock, `--cache=${cache}`, "./democracy.tgz"], { cwd: folder });
  await Deno.copyFile(`${ROOT}/tests/kubernetes/cluster/sample.mjs`, `${folder}/sample.mjs`);
  const program = readExample("kubernetes/main.mjs");
  const [made, closed] = ["new Democracy(", "democracy.close()"];
  for (const part of [made, closed]) {
    if (!program.includes(part)) throw new Error(`The documented program should contain ${part}`);
  }
  const watched = program.replace(made, '(await import("./sample.mjs")).sampled(')
    // One image serves all scenes, and the page tells fixed voters to close gracefully.
    .replace(closed, "democracy.close(process.env.DEMOCRACY_WITNESS ? undefined : { graceful: true })")
    .replace('console.log("I work")', "{}");
  await Deno.writeTextFile(`${folder}/main.mjs`, watched);
  await writeServers(folder);
}

/** Installs examples/http beside the application, and fills npm's `cache`. Returns the script that builds its image. */
async function installHttpExample(folder: string, cache: string): Promise<string> {
  const clone = resolve(folder, APPLICATION, "../clone");
  await Deno.mkdir(clone);
  await mustRun("ln", ["-s", `${ROOT}/examples`, `${ROOT}/scripts`, `${folder}/npm`, clone]);
  const env = {
    npm_config_cache: cache,
    npm_config_omit_lockfile_registry_resolved: "false",
    npm_config_audit: "false",
    npm_config_update_notifier: "false",
  };
  await mustRun("sh", ["-ec", await docBlock("sh", "mkdir ../orders")], { cwd: clone, env });
  const buildAndPush = await docBlock("sh", "docker build -t registry.example/orders:1");
  // There is no registry, so the push gets a file as its destination.
  return `cd ${clone}/../orders\n${buildAndPush.trimEnd()} docker-archive:${folder}/orders.tar:${IMAGES.orders}`;
}

/** Writes a server for each runtime, from the member of docs/guides/http.md, `orders.mjs` and the documented drain. */
async function writeServers(folder: string): Promise<void> {
  await Deno.copyFile(`${ROOT}/tests/kubernetes/cluster/orders.mjs`, `${folder}/orders.mjs`);
  const member = (await docBlock("js", "// democracy.mjs")).replace("new Democracy(", "sampled(");
  const servers = [
    ["drain.mjs", await docBlock("js", "// drain.mjs"), "const server = nodeServer(democracy).listen(8080);"],
    ["drain.ts", await docBlock("ts", "// drain.ts"), "const handle = denoHandler(democracy);"],
  ];
  for (const [name, drain, server] of servers) {
    const program = `import { drain } from "@polis/democracy/http";
      import { denoHandler, nodeServer, serveProbes } from "./orders.mjs";
      import { sampled } from "./sample.mjs";
      ${member}
      ${server}
      ${drain.match(/(?:let isDraining|const stopping).*/su)![0].replace("port: 3000", "port: 8080")}
      serveProbes(democracy);`;
    await Deno.writeTextFile(`${folder}/${name}`, program);
  }
}
