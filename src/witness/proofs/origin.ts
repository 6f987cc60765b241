/**
 * Tells the socket file that a member made from files that only look like it: a copy, a snapshot, or the same file seen
 * through another overlay mount. Those refuse connections even while the member runs, so their refusal must not count
 * as proof of its end.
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
      // Take the device from the folder. For other files, overlayfs may report the device of the layer below.
      exactStat(folder),
      localTypeOf(folder),
    ]);
    if (type === false || !socket.ino || !(IS_WINDOWS ? socket.isFile() : socket.isSocket())) return undefined;
    // Use only the precision that Deno has too: ms for the creation time, and seconds for the last change.
    const birth = socket.birthtimeMs || socket.ctimeMs / 1000n;
    // NTFS has inode numbers above 2^53, which Deno rounds. Round them in Node too, so that both get the same digest.
    const inode = IS_WINDOWS ? Number(BigInt.asUintN(64, socket.ino)) : socket.ino;
    return { device: dev, file: digestOf(`${type} ${inode} ${birth}`), isOnOverlay: type === OVERLAY };
  } catch {
    return undefined;
  }
}

/**
 * Whether `socket` is the file that `origin` describes, so that a refused connection means that the member has closed
 * it. The caller must have checked that the kernel is the same.
 *
 * An open socket keeps its file system mounted and its inode in use, so no other file can get its device and inode
 * numbers while the member runs. Another device number is accepted in one case: a container that restarts in place gets
 * a new overlay mount of the same files. A clone of a container that still runs gets one too, so the former mount must
 * be known to be gone.
 */
export function isOriginal(socket: SocketFile | undefined, origin: Origin): boolean {
  if (socket?.file !== origin.file) return false;
  return socket.device === origin.device || (socket.isOnOverlay && isOverlayGone(origin.device));
}
