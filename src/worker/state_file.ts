/**
 * The file behind the option `state`: a header line with the format and a CRC-32, then a line of JSON. Each write
 * replaces the whole file atomically, so a crash leaves either the old state or the new one.
 *
 * A file that was written while several clocks were more than a day ahead must be deleted, because the other members
 * refuse the terms that it records.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { dirname } from "node:path";
import { codeOf, isError, messageOf } from "../base/error_code.ts";
import { readAtMost } from "../base/read_at_most.ts";
import type { SavedState, Storage } from "../core/saved_state.ts";
import { describe, PermissionError, StateError } from "../base/errors.ts";
import { isDeniedByNode } from "../base/permission.ts";
import { LIMITS } from "../base/limits.ts";
import type { Settings } from "../ipc/settings.ts";
import { crc32 } from "../wire/checksum.ts";
import { replaceFile } from "./replace_file.ts";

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
const SIZE_LIMIT = `the limit of ${LIMITS.stateFileBytes / 2 ** 20} MiB`;
const DISK_FULL: ReadonlySet<string | undefined> = new Set(["ENOSPC", "EDQUOT"]);
/**
 * How long to retry a rename that the system refuses, in ms. A running member waits only briefly, because it must not
 * miss its heartbeats, and saves again with the next heartbeat. A starting member waits longer and then fails, because
 * a lasting refusal is a mistake, such as a file that is mounted into a container without its directory.
 */
const RENAME_WAIT = { atStart: 2000, later: 50 } as const;

/** Opens the state file of a process that is bound to `address`; undefined if the settings name none. */
export function openStateFile(settings: Settings, address: string, boot: string): StateFile | undefined {
  const { state, cluster, anonymous, advertise, id } = settings;
  if (state === undefined) return undefined;
  return new StateFile(state, { cluster, member: anonymous ? advertise : id, address, boot });
}

/** The state file of one member. */
export class StateFile implements Storage {
  readonly saved: SavedState | undefined;
  readonly path: string;
  readonly #owner: StateOwner;
  /** The content that this process last found in the file. */
  #found: string | undefined;
  /** The content that this process last tried to write. A failed write may still have reached the file. */
  #written: string | undefined;

  /**
   * Reads the file and takes it over. Bind the socket first: that keeps a second process with the same address out.
   * On a full disk, the first save that succeeds takes the file over.
   *
   * @throws {StateError} If the file is damaged or too large, belongs to another member, or cannot be read or written.
   * @throws {PermissionError} If the runtime lacks a permission.
   */
  constructor(path: string, owner: StateOwner) {
    this.path = path;
    this.#owner = owner;
    try {
      this.#found = this.#read();
    } catch (error) {
      throw this.#explain(error);
    }
    this.saved = this.#found === undefined ? undefined : this.#parse(this.#found);
    try {
      this.#write(this.saved, RENAME_WAIT.atStart);
    } catch (error) {
      if (!DISK_FULL.has(codeOf(error))) throw this.#explain(error);
    }
  }

  /**
   * Blocks until the state is on the disk.
   *
   * @returns The reason if the write has failed. The file then has the state before, or this one.
   * @throws {StateError} If another process has taken the file over.
   */
  save(saved: SavedState): string | undefined {
    try {
      this.#write(saved, RENAME_WAIT.later);
      return undefined;
    } catch (error) {
      if (error instanceof StateError) throw error;
      return messageOf(error);
    }
  }

  #write(saved: SavedState | undefined, maxWait: number): void {
    const found = this.#read();
    if (found !== undefined && found !== this.#found && found !== this.#written) {
      throw this.#error("another process has written it; give each member a file of its own");
    }
    this.#found = found;
    const text = withHeader(`${JSON.stringify({ ...this.#owner, saved })}\n`);
    // Refuse to write a file that would be too large for the next start to read.
    if (Buffer.byteLength(text) > LIMITS.stateFileBytes) throw new RangeError(`the votes exceed ${SIZE_LIMIT}`);
    this.#written = text;
    replaceFile(this.path, text, maxWait);
    this.#found = text;
  }

  #read(): string | undefined {
    let bytes: Uint8Array | undefined;
    try {
      bytes = readAtMost(this.path, LIMITS.stateFileBytes);
    } catch (error) {
      if (codeOf(error) === "ENOENT") return undefined;
      throw error;
    }
    if (bytes === undefined) throw this.#error(`it is larger than ${SIZE_LIMIT}; check the path in "state"`);
    return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  }

  #parse(text: string): SavedState | undefined {
    if (!text.startsWith(`${FORMAT} `)) {
      throw this.#error(
        `it is not a state file that this version can read; choose another path, or only if it is this member's state file, ${START_ANEW}`,
      );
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
    // Votes count by address, and a file from another address says nothing of the votes that were given at this one. An
    // empty `electorate` matches no set of voters, so the member starts with a quarantine, in which it does not vote.
    return saved === undefined || writer.address === this.#owner.address ? saved : { ...saved, electorate: "" };
  }

  #explain(cause: unknown): Error {
    if (cause instanceof StateError) return cause;
    const folder = dirname(this.path);
    if (isError(cause) && cause.name === "NotCapable") {
      const remedy = `run Deno with --allow-read and --allow-write for ${folder}`;
      return new PermissionError(`Cannot use the state file ${this.path}: ${remedy}`);
    }
    if (isDeniedByNode(cause)) {
      return new PermissionError(
        `Cannot use the state file ${this.path}: it needs fsync, which Node's permission model forbids in this thread; ` +
          'give --permission and --allow-worker on the command line, not in NODE_OPTIONS, and use isolation: "worker"',
      );
    }
    return this.#error(`${messageOf(cause)}; "state" must name a file in a directory that exists and is writable`);
  }

  #error(reason: string): StateError {
    return new StateError(`Cannot use the state file ${this.path}: ${reason}`);
  }
}

function ownerName({ member, cluster }: StateOwner): string {
  return `member ${describe(member)} of cluster ${describe(cluster)}`;
}

function withHeader(body: string): string {
  return `${FORMAT} ${crc32(new TextEncoder().encode(body)).toString(16)}\n${body}`;
}
