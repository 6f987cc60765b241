/**
 * The calls of `node:fs/promises`, for a thread that may work in chunks.
 *
 * Each asynchronous call takes a turn of the event loop, and a member of `local()` makes dozens in a row to register. If a
 * turn lasts two seconds, that is a minute. So once a block has held up one of those calls, the next ones are synchronous
 * for a moment. At all other times a disk that hangs must not stop the application, and fsync is never synchronous.
 *
 * @module
 */

import * as sync from "node:fs";
import * as later from "node:fs/promises";
import { promisify } from "node:util";
import { watchBlocks } from "../../base/blocks.ts";
import { builtin } from "../../base/builtin.ts";

/** The ms that synchronous calls may take after one block. The call that uses them up is finished. */
const ALLOWANCE = 20;
/** An allowance expires after this many lengths of its block. That covers a few waits for sockets or for fsync. */
const LINGERING = 4;

/** What is used of a `FileHandle`. */
export interface OpenFile {
  readonly fd: number;
  sync(): Promise<void>;
  close(): Promise<void>;
}

let registrations = 0;
/** In ms of `performance.now()`. */
let allowance = { left: 0, until: -Infinity };

/** Runs a member's registration. Calls can be synchronous only until it ends. */
export async function inFewTurns<Result>(register: () => Promise<Result>): Promise<Result> {
  registrations++;
  try {
    return await register();
  } finally {
    registrations--;
  }
}

async function call<Result>(usual: () => Promise<Result>, atOnce: () => Result): Promise<Result> {
  if (registrations === 0) return await usual();
  const start = performance.now();
  if (allowance.left > 0 && start < allowance.until) {
    try {
      return atOnce();
    } finally {
      allowance.left -= performance.now() - start;
    }
  }
  const endWatch = watchBlocks();
  try {
    return await usual();
  } finally {
    const block = endWatch();
    if (block > 0) allowance = { left: ALLOWANCE, until: performance.now() + LINGERING * block };
  }
}

export function stat(path: string): Promise<sync.Stats> {
  return call(() => later.stat(path), () => sync.statSync(path));
}

export function lstat(path: string): Promise<sync.Stats> {
  return call(() => later.lstat(path), () => sync.lstatSync(path));
}

/** As `stat`, with numbers that are not rounded. */
export function exactStat(path: string): Promise<sync.BigIntStats> {
  return call(() => later.stat(path, { bigint: true }), () => sync.statSync(path, { bigint: true }));
}

/** As `lstat`, with numbers that are not rounded. */
export function exactLstat(path: string): Promise<sync.BigIntStats> {
  return call(() => later.lstat(path, { bigint: true }), () => sync.lstatSync(path, { bigint: true }));
}

/** Rejects in Deno before 2.6, where a named import would fail to load. */
export function statfs(path: string): Promise<sync.StatsFs> {
  return call(() => builtin("node:fs/promises").statfs(path), () => builtin("node:fs").statfsSync(path));
}

export function readdir(path: string): Promise<string[]> {
  return call(() => later.readdir(path), () => sync.readdirSync(path));
}

export function createEmpty(path: string, mode: number): Promise<void> {
  return call(() => later.writeFile(path, "", { mode }), () => sync.writeFileSync(path, "", { mode }));
}

/** Creates the missing parents too. */
export async function mkdir(path: string, mode: number): Promise<void> {
  const options = { recursive: true, mode };
  await call(() => later.mkdir(path, options), () => sync.mkdirSync(path, options));
}

export function chmod(path: string, mode: number): Promise<void> {
  return call(() => later.chmod(path, mode), () => sync.chmodSync(path, mode));
}

export function rename(from: string, to: string): Promise<void> {
  return call(() => later.rename(from, to), () => sync.renameSync(from, to));
}

export function unlink(path: string): Promise<void> {
  return call(() => later.unlink(path), () => sync.unlinkSync(path));
}

export function open(path: string, flags: string, mode?: number): Promise<OpenFile> {
  return call<OpenFile>(() => later.open(path, flags, mode), () => fileOf(sync.openSync(path, flags, mode)));
}

function fileOf(fd: number): OpenFile {
  return {
    fd,
    sync: () => promisify(sync.fsync)(fd),
    close: () => call(() => promisify(sync.close)(fd), () => sync.closeSync(fd)),
  };
}
