/**
 * Warnings about two risks of Deno KV: that the members do not all open the same database, so that several could lead,
 * and that the witness shares its connection with the application.
 *
 * @module
 */

import { readdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { onMoving } from "../../base/change_advice.ts";
import { isGranted, optional, optionalVariable } from "../../base/permission.ts";
import { IS_DENO } from "../../base/runtime.ts";
import { DESCRIPTOR_LINKS, hasDescriptorLinks, isInContainer } from "../proofs/machine.ts";
import { fileSystemTypeOf } from "../proofs/mounts.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import type { DenoKvClient } from "./client.ts";
import { KV_TOKEN_VARIABLE } from "./location.ts";
import { sharingWarning } from "../connection/link.ts";

/** The types that `statfs` gives for NFS, CIFS, SMB2 and Ceph. */
const NETWORK_TYPES = [0x6969, 0xff534d42, 0xfe534d42, 0x00c36400];
/** Where `Deno.openKv()` puts a database without a path. */
const DEFAULT_KV_FILE = /\/location_data\/[\da-f]+\/kv\.sqlite3$/u;
/** Matches a path that looks like a host: a single word, or a name with dots that a path may follow. */
const LIKE_HOST = /^(?:[\w-]+$|(?:localhost|\[[\da-f:.]+\]|[\w-]+(?:\.[\w-]+)+\.?)(?:\/|$))/iu;
const LIKE_KV_FILE = /\.(?:db|kv|sqlite)3?$/iu;
const SHARED_KV = "Use a KV Connect server, or a file on a volume that all containers of one machine share. " +
  onMoving("the store");

/** Returns a warning if the path of a file looks as if a server was meant. */
export function nameRisk({ database, parameters: { typed = "" } }: StoreUrl): string | undefined {
  if (!LIKE_HOST.test(typed) || LIKE_KV_FILE.test(typed)) return undefined;
  return `Deno KV's location looks like a host, but names the file ${database}, so every other machine elects its own ` +
    `leader. Begin a file with ./, and a server with http:// or https://. ${onMoving("the store")}`;
}

/** Says why a file may give two leaders, if there is a sign of that. */
export async function fileRisk(
  path: string,
  typeOf: (path: string) => Promise<number> = fileSystemTypeOf,
): Promise<string | undefined> {
  if (isContainersOwn(path)) {
    return `Deno KV's file ${path} is inside this container, so every other container elects its own leader. ${SHARED_KV}`;
  }
  const mayAsk = isGranted({ name: "sys", kind: "statfs" }) && isGranted({ name: "read", path: dirname(path) });
  if (!mayAsk || !NETWORK_TYPES.includes(await typeOf(dirname(path)).catch(() => 0))) return undefined;
  return `Deno KV's file ${path} is on a network file system, which SQLite cannot share, so members on ` +
    `two machines can both lead, and damage it. Use a KV Connect server. ${onMoving("the store")}`;
}

/**
 * Like {@linkcode fileRisk}, for an open database. A `Deno.Kv` does not reveal its path, so this searches the process's
 * open files, which Linux lists.
 */
export function clientRisk(kv: DenoKvClient): string | undefined {
  if (kv.constructor?.name === "InMemoryKv") {
    return "denoKv() has a database in memory, so every other process elects its own leader. Give openKv() a path or a URL";
  }
  if (!IS_DENO || !hasDescriptorLinks()) return undefined;
  const files = readdirSync(DESCRIPTOR_LINKS).map((number) => `${DESCRIPTOR_LINKS}/${number}`)
    .map((path) => optional({ name: "read", path }, () => readlinkSync(path)) ?? "");
  if (!files.some((path) => DEFAULT_KV_FILE.test(path) && isContainersOwn(path))) return undefined;
  return "Deno.openKv() without a path has opened a file inside this container, so if denoKv() has that database, every " +
    `other container elects its own leader. ${SHARED_KV}`;
}

/**
 * Returns a warning if an open database may be remote. The object does not reveal that, but a token in the environment
 * suggests it, since only a server needs one.
 */
export function remoteRisk(): string | undefined {
  const token = optionalVariable(KV_TOKEN_VARIABLE);
  return token ? sharingWarning("it cannot copy an open database") : undefined;
}

/**
 * Whether a file is in the container's own file system and not on a volume, which would have another device than `/`.
 * It compares directories, because overlayfs reports its own device only for those.
 */
function isContainersOwn(file: string): boolean {
  const deviceAt = (path: string): number | undefined => optional({ name: "read", path }, () => statSync(path).dev);
  if (!isInContainer()) return false;
  // The file may be a link to a volume, or not exist yet.
  const real = optional({ name: "read", path: file }, () => realpathSync(file)) ?? file;
  const root = deviceAt("/");
  return root !== undefined && deviceAt(dirname(real)) === root;
}
