/**
 * The file behind the option `state`: a header line with the format and a CRC-32, then a line of JSON. Each write
 * replaces the whole file atomically, so a crash leaves either the old state or the new one.
 *
 * @module
 */

import {
  closeSync,
  fsyncSync,
  lstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { dirname, resolve, sep, win32 } from "node:path";
import { codeOf } from "../base/error_code.ts";
import type { SavedState, Storage } from "../core/saved_state.ts";
import { describe, PermissionError, StateError } from "../errors.ts";
import type { Settings } from "../options.ts";
import { crc32 } from "../wire/checksum.ts";

/** The process that writes a state file. */
export interface StateOwner {
  readonly cluster: string;
  /** Identifies the member across restarts: its id, or its configured address if the id is random. */
  readonly member: string;
  readonly address: string;
  readonly boot: string;
}

const FORMAT = "democracy-state 1";
const START_ANEW = "delete the file, and the member starts with a quarantine";

/** Opens the state file of a process that is bound to `address`; undefined if the settings name none. */
export function openStateFile(settings: Settings, address: string, boot: string): StateFile | undefined {
  const { state, cluster, anonymous, advertise, id } = settings;
  if (state === undefined) return undefined;
  return new StateFile(state, { cluster, member: anonymous ? advertise : id, address, boot });
}

/** The state file of one member. */
export class StateFile implements Storage {
  readonly saved: SavedState | undefined;
  readonly #path: string;
  readonly #owner: StateOwner;
  /** The content that this process last read or wrote. */
  #text: string | undefined;

  /**
   * Reads the file and takes it over. Bind the socket first: that keeps a second process with the same address out.
   *
   * @throws {StateError} If the file is damaged, belongs to another member, or cannot be read or written.
   * @throws {PermissionError} If Deno lacks a permission.
   */
  constructor(path: string, owner: StateOwner) {
    this.#path = path;
    this.#owner = owner;
    this.#text = this.#read();
    this.saved = this.#text === undefined ? undefined : this.#parse(this.#text);
    this.save(this.saved);
  }

  /**
   * Blocks until the state is on the disk.
   *
   * @throws {StateError} If the write fails, or another process has taken the file over.
   */
  save(saved: SavedState | undefined): void {
    const found = this.#read();
    if (found !== undefined && found !== this.#text) {
      throw this.#error("another process has written it; give each member a file of its own");
    }
    const text = withHeader(`${JSON.stringify({ ...this.#owner, saved })}\n`);
    try {
      replaceFile(linkTarget(this.#path), text);
    } catch (error) {
      throw this.#explain(error);
    }
    this.#text = text;
  }

  #read(): string | undefined {
    try {
      return readFileSync(this.#path, "utf8");
    } catch (error) {
      if (codeOf(error) === "ENOENT") return undefined;
      throw this.#explain(error);
    }
  }

  #parse(text: string): SavedState | undefined {
    if (!text.startsWith(`${FORMAT} `)) {
      throw this.#error(`it is not a state file that this version can read; choose another path, or ${START_ANEW}`);
    }
    const body = text.slice(text.indexOf("\n") + 1);
    if (text !== withHeader(body)) throw this.#error(`it is damaged (wrong checksum); ${START_ANEW}`);
    const { saved, ...writer }: StateOwner & Storage = JSON.parse(body);
    if (writer.cluster !== this.#owner.cluster || writer.member !== this.#owner.member) {
      throw this.#error(
        `it belongs to ${ownerName(writer)}, and this is ${ownerName(this.#owner)}; ` +
          `give each member a file of its own and an "id" that stays the same, or ${START_ANEW}`,
      );
    }
    // Votes count by address, and the file has no record of the votes given at this address.
    return saved === undefined || writer.address === this.#owner.address ? saved : { ...saved, electorate: "" };
  }

  #explain(cause: unknown): Error {
    const { name, message } = cause instanceof Error ? cause : new Error(String(cause));
    const folder = dirname(this.#path);
    if (name === "NotCapable") {
      const remedy = `run Deno with --allow-read and --allow-write for ${folder}`;
      return new PermissionError(`Cannot use the state file ${this.#path}: ${remedy}`);
    }
    return this.#error(`${message}; "state" must name a file in a directory that exists, is writable and has space`);
  }

  #error(reason: string): StateError {
    return new StateError(`Cannot use the state file ${this.#path}: ${reason}`);
  }
}

function ownerName({ member, cluster }: StateOwner): string {
  return `member ${describe(member)} of cluster ${describe(cluster)}`;
}

function withHeader(body: string): string {
  return `${FORMAT} ${crc32(new TextEncoder().encode(body)).toString(16)}\n${body}`;
}

/** Follows symbolic links, dangling ones too. A rename would replace the link, and leave outdated votes in its target. */
function linkTarget(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return linkTarget(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

function replaceFile(path: string, text: string): void {
  const draft = `${path}.tmp`;
  writeFileSync(draft, text);
  syncPath(draft, "r+");
  renameSync(draft, path);
  // A rename is durable once its directory is synced. Windows cannot open a directory.
  if (sep === win32.sep) syncPath(path, "r+");
  else syncPath(dirname(path), "r");
}

function syncPath(path: string, flags: string): void {
  const descriptor = openSync(path, flags);
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
