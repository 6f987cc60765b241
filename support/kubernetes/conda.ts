/**
 * Installs Kubernetes and CoreDNS from conda-forge, in a minute instead of the half hour that a build takes.
 *
 * @module
 */

import { capture } from "../base/process.ts";
import { cacheFolder, isFile, KUBERNETES, onPath } from "./program_cache.ts";

const MINOR = KUBERNETES.version.slice("v".length, KUBERNETES.version.lastIndexOf("."));
const PACKAGES = [...["server", "node", "client"].map((part) => `kubernetes-${part}=${MINOR}`), "coredns>=1.8.4"];
const INSTALL_TIMEOUT = 600_000;

/** Whether these packages have the program, and micromamba is there to install them. */
export async function condaOffers(program: string): Promise<boolean> {
  return program !== "pause" && await onPath("micromamba") !== undefined;
}

/** Returns the program's path, after installing the packages once. Returns undefined if that fails. */
export async function installFromConda(program: string, say: (line: string) => void): Promise<string | undefined> {
  const prefix = `${cacheFolder()}/conda`;
  // An interrupted install may leave some of the programs behind.
  const done = `${prefix}/installed`;
  if (!await isFile(done)) {
    say("installing Kubernetes from conda-forge");
    const args = ["create", "--quiet", "--yes", "--prefix", prefix, "--override-channels", "-c", "conda-forge"];
    const { ok, stderr } = await capture("micromamba", [...args, ...PACKAGES], { timeout: INSTALL_TIMEOUT });
    if (!ok) return void say(`micromamba failed: ${stderr.trim()}`);
    await Deno.writeTextFile(done, "");
  }
  await Deno.symlink(`${prefix}/bin/${program}`, `${cacheFolder()}/${program}`);
  return `${cacheFolder()}/${program}`;
}
