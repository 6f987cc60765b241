/**
 * Finds, creates and guards the folder that holds one cluster's files.
 *
 * @module
 */

import { homedir } from "node:os";
import { dirname, isAbsolute, join, resolve } from "node:path";
import process from "node:process";
import { onMoving } from "../../base/change_advice.ts";
import { IS_WINDOWS } from "../../base/builtin.ts";
import { codeOf } from "../../base/error_code.ts";
import { PermissionError, WitnessError } from "../../base/errors.ts";
import { JOIN } from "../../base/checks.ts";
import { missingNodeFlag } from "../../base/permission.ts";
import { cleaned } from "../../base/typed_text.ts";
import { mkdir, stat } from "./disk.ts";
import { syncFolder, unlessMissing } from "./files.ts";
import { digestOf } from "./machine.ts";
import { type Fault, faultOfParent, takeBackAdvice } from "./take_back.ts";

/** Where the files are without the option `directory`. */
export const DEFAULT_DIRECTORY = "~/.local/state/democracy";
const IN_HOME = /^~(?:[/\\]|$)/u;
/** Linux's PATH_MAX. */
const DIRECTORY_BYTES = 4096;
const MOVING = onMoving('"directory"');
const PRIVATE_FOLDER = 0o700;
const WRITABLE_BY_OTHERS = 0o022;
/** Matches the name of a cluster's folder. */
export const FOLDER_NAME = /^[a-z\d-]+-[\da-f]{16}$/u;

/** Validates the option `directory`, and makes it independent of later changes of the working directory. */
export function checkDirectory(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  const path = JOIN.text("directory", value, DIRECTORY_BYTES);
  if (cleaned(path) !== path) throw JOIN.wrongType("directory", "a path without quotes or white space around it", path);
  return IN_HOME.test(path) ? path : resolve(path);
}

/** Runs `use`, and turns the failures of the file system and of permissions into this library's errors. */
export async function explained<Result>(use: () => Promise<Result>): Promise<Result> {
  try {
    return await use();
  } catch (cause) {
    const { name, message, resource } = Object(cause);
    if (name === "NotCapable") {
      const flags = "--allow-read and --allow-write for its directory, and --allow-sys=homedir,uid,hostname";
      throw new PermissionError(`local() needs ${flags}: ${message}`, { cause });
    }
    const flag = missingNodeFlag(cause);
    if (flag !== undefined) {
      throw new PermissionError(`local() needs ${flag} for its directory: Node denies access to ${resource}`, {
        cause,
      });
    }
    if (cause instanceof WitnessError || name === "AbortError" || codeOf(cause) === undefined) throw cause;
    throw new WitnessError(`local() cannot use its directory: ${message}. Repair it, or set "directory". ${MOVING}`, {
      cause,
    });
  }
}

/**
 * The folder for one key of the witness. Its owner and mode are checked at every use, because anyone may have deleted
 * it and made it again.
 */
export class Folder {
  readonly path: string;
  /** The paths whose owner and mode are checked, from the configured directory down to this folder. */
  readonly #levels: readonly string[];

  /** `directory` comes from {@linkcode checkDirectory}. With a `section`, the path is `directory/section/NAME`. */
  constructor(directory: string | undefined, key: string, section = "") {
    // The name has words from the key, so that people can recognize it, and a digest, which keeps keys apart even where
    // the file system ignores case.
    const words = key.toLowerCase().match(/[a-z\d]+/gu)?.join("-").slice(0, 12) ?? "cluster";
    const top = absoluteDirectory(directory);
    this.path = join(top, section, `${words}-${digestOf(key)}`);
    this.#levels = [...section === "" ? [] : [top], dirname(this.path), this.path];
  }

  /** Whether the folder exists. Throws a WitnessError if another user owns, or can write to, any of its levels. */
  async exists(): Promise<boolean> {
    for (const level of this.#levels) if (!await isPrivate(level)) return false;
    return true;
  }

  /** Creates the folder if it is missing. Throws like {@linkcode exists}. */
  async create(): Promise<void> {
    if (await this.exists()) return;
    await mkdir(this.path, PRIVATE_FOLDER);
    await this.exists();
    await syncFolder(dirname(this.path));
  }
}

/** Applies the default to a result of {@linkcode checkDirectory}, and expands a leading `~`. */
export function absoluteDirectory(directory: string = DEFAULT_DIRECTORY): string {
  if (!IN_HOME.test(directory)) return directory;
  const home = homedir();
  if (isAbsolute(home)) return join(home, directory.slice(1));
  throw new WitnessError(`local() found no home directory, only ${JSON.stringify(home)}. Set "directory"`);
}

/** Kubernetes makes a volume group-writable again at every mount. With this policy, it checks only the volume's root. */
const FS_GROUP = ' (with an fsGroup in Kubernetes, also set "fsGroupChangePolicy: OnRootMismatch", and use a ' +
  "subdirectory of the volume)";

/** Returns false if the path is missing, and throws if it is anything but this user's own directory. */
async function isPrivate(path: string): Promise<boolean> {
  const status = await unlessMissing(stat(path)).catch((cause) => {
    const fault = codeOf(cause) === "EACCES" ? faultOfParent(path) : undefined;
    throw fault === undefined ? cause : refusal(path, fault, { cause });
  });
  if (status === undefined) return false;
  if (!status.isDirectory()) throw refusal(path, { why: "it is not a directory", repair: "move that file away" });
  if (IS_WINDOWS) return true;
  const user = process.geteuid?.();
  if (status.uid !== user) {
    const why = `user ${status.uid} owns it, and this is user ${user}`;
    throw refusal(path, { why, repair: takeBackAdvice(path) ?? "run as its owner" });
  }
  if ((status.mode & WRITABLE_BY_OTHERS) !== 0) {
    const why = `other users can write to it (mode ${(status.mode & 0o7777).toString(8)})`;
    throw refusal(path, { why, repair: `give it mode 700${FS_GROUP}` });
  }
  return true;
}

/** The repair has a condition, because it would break a folder that holds other data too. */
function refusal(path: string, { why, repair }: Fault, options?: ErrorOptions): WitnessError {
  return new WitnessError(
    `local() refuses ${JSON.stringify(path)}, because ${why}. If programs other than local() use that path, set ` +
      `"directory" to a folder of its own on all members. ${MOVING}. If only local() uses that path, ${repair}`,
    options,
  );
}
