/**
 * Locates etcd and kube-apiserver. Uses the `KUBEBUILDER_ASSETS` directory if it is set. Otherwise etcd comes from the
 * system or the Debian package, and kube-apiserver from conda-forge or a pinned Go module.
 *
 * @module
 */

import { capture } from "../base/process.ts";
import { obtain } from "./build.ts";
import { cacheFolder, isFile, moveIntoPlace, onPath } from "./program_cache.ts";
import { UnavailableError } from "./unavailable_error.ts";

/** Paths of programs. */
export interface Binaries {
  readonly etcd: string;
  readonly apiserver: string;
}

/** Returns the programs in `KUBEBUILDER_ASSETS`, if it is set. */
async function assetsFolder(): Promise<Binaries | undefined> {
  const assets = Deno.env.get("KUBEBUILDER_ASSETS");
  if (!assets) return undefined;
  const found = { etcd: `${assets}/etcd`, apiserver: `${assets}/kube-apiserver` };
  for (const path of Object.values(found)) {
    if (!await isFile(path)) throw new UnavailableError(`KUBEBUILDER_ASSETS is set, but ${path} is missing`);
  }
  return found;
}

/** Throws if this machine cannot run a control plane. */
async function refuse(): Promise<void> {
  if (Deno.build.os !== "linux") throw new UnavailableError(`kube-apiserver runs on Linux, this is ${Deno.build.os}`);
  if (await onPath("openssl") === undefined) {
    throw new UnavailableError("openssl, which makes the certificates, is missing");
  }
}

/** Returns the path of etcd, or undefined if it must be fetched. */
async function findEtcd(): Promise<string | undefined> {
  const cached = `${cacheFolder()}/etcd`;
  const found = await onPath("etcd") ?? (await isFile(cached) ? cached : undefined);
  if (found !== undefined || (await onPath("apt-get") !== undefined && await onPath("dpkg-deb") !== undefined)) {
    return found;
  }
  throw new UnavailableError(
    "etcd is missing: install it, or set KUBEBUILDER_ASSETS to a folder with etcd and kube-apiserver",
  );
}

/**
 * Finds the programs and fetches or builds missing ones. Reports slow steps to `say`.
 *
 * @throws {UnavailableError} If a program cannot be obtained.
 */
export async function ensureBinaries(say: (line: string) => void = () => {}): Promise<Binaries> {
  await refuse();
  const given = await assetsFolder();
  if (given !== undefined) return given;
  await Deno.mkdir(cacheFolder(), { recursive: true });
  return {
    etcd: await findEtcd() ?? await fetchEtcd(say),
    apiserver: await obtain("kube-apiserver", say),
  };
}

async function fetchEtcd(say: (line: string) => void): Promise<string> {
  const cached = `${cacheFolder()}/etcd`;
  say("fetching etcd from Debian's package etcd-server");
  const folder = await Deno.makeTempDir({ prefix: "democracy_etcd_" });
  try {
    // Unpack instead of installing, to leave the system unchanged. Only updating the package lists may need root.
    let download = await capture("apt-get", ["download", "etcd-server"], { cwd: folder });
    if (!download.ok) {
      await capture("apt-get", ["update"], { timeout: 120_000 });
      download = await capture("apt-get", ["download", "etcd-server"], { cwd: folder });
    }
    const names = await Array.fromAsync(Deno.readDir(folder), ({ name }) => name);
    const archive = names.find((name) => name.endsWith(".deb"));
    if (!download.ok || archive === undefined) {
      throw new UnavailableError(
        `etcd is missing, and "apt-get download etcd-server" fails: ${download.stderr.trim()}`,
      );
    }
    const unpack = await capture("dpkg-deb", ["-x", `${folder}/${archive}`, folder]);
    if (!unpack.ok) throw new UnavailableError(`Cannot unpack ${archive}: ${unpack.stderr.trim()}`);
    await moveIntoPlace(`${folder}/usr/bin/etcd`, cached);
    return cached;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}
