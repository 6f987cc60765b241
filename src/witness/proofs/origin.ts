/**
 * Tells the very socket that a member made from its likenesses, which refuse connections while the member runs: a copy,
 * a snapshot, or the same file through another overlay.
 *
 * @module
 */

import { join } from "node:path";
import { IS_WINDOWS } from "../../base/builtin.ts";
import { exactLstat, exactStat } from "./disk.ts";
import { type Origin, socketName } from "./entries.ts";
import { digestOf } from "./machine.ts";
import { isOverlayGone, localTypeOf, OVERLAY } from "./mounts.ts";

/** A socket's file as it is now. */
export interface SocketFile extends Omit<Origin, "kernel"> {
  readonly isOnOverlay: boolean;
}

/** Describes a member's socket. Resolves with undefined if it is missing or not on a local file system. */
export async function describeSocket(folder: string, place: string): Promise<SocketFile | undefined> {
  try {
    const [socket, { dev }, type] = await Promise.all([
      exactLstat(join(folder, socketName(place))),
      // An overlay gives its own device only for folders.
      exactStat(folder),
      localTypeOf(folder),
    ]);
    if (type === false || !socket.ino || !(IS_WINDOWS ? socket.isFile() : socket.isSocket())) return undefined;
    // Deno has the birth only in ms, and the last change only in seconds.
    const birth = socket.birthtimeMs || socket.ctimeMs / 1000n;
    // NTFS has numbers above 2^53, which Deno rounds.
    const inode = IS_WINDOWS ? Number(BigInt.asUintN(64, socket.ino)) : socket.ino;
    return { device: dev, file: digestOf(`${type} ${inode} ${birth}`), isOnOverlay: type === OVERLAY };
  } catch {
    return undefined;
  }
}

/**
 * Whether a refusal by `socket` means that the socket of `origin` is closed, given the same kernel.
 *
 * An open socket keeps its file system mounted and its inode in use, so nothing else can get either number meanwhile. A
 * container that restarts in place gets a new overlay, which may have another device. So has the overlay of a clone
 * whose original still runs, so the former one must be known to be gone.
 */
export function isOriginal(socket: SocketFile | undefined, origin: Origin): boolean {
  if (socket?.file !== origin.file) return false;
  return socket.device === origin.device || (socket.isOnOverlay && isOverlayGone(origin.device));
}
