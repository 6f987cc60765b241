/**
 * The Unix sockets in a cluster's folder, which show that their members are alive. The kernel closes a socket when its
 * process ends, but not while the process is only paused. On Windows a locked file stands in. A lock has no connection
 * whose closing could wake the other members, so they poll it.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rmdir, symlink } from "node:fs/promises";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { runningTime } from "../../base/waits.ts";
import { UNHELD_CLOCK } from "../connection/link.ts";
import { IS_WINDOWS } from "../../base/builtin.ts";
import { codeOf } from "../../base/error_code.ts";
import { isGranted } from "../../base/permission.ts";
import { chmod, open, rename } from "./disk.ts";
import { PRIVATE_FILE, remove } from "./files.ts";
import { type Handle, lock, probeLock } from "./locks.ts";
import { DESCRIPTOR_LINKS, hasDescriptorLinks } from "./machine.ts";
import { untraced } from "../../base/tracing.ts";

/** The longest socket path on macOS, whose limit is the lowest. Node truncates a longer path without an error. */
const SOCKET_PATH_BYTES = 103;
/** In ms. */
const CONNECT_TIMEOUT = 1000;

/** An open connection, a refusal, or any other failure. */
export type Answer = Socket | "refused" | "unknown";

/**
 * Listens at `name`. The file appears only once it accepts connections, and it stays after the server has closed, so
 * that later connections are refused.
 */
export async function listenAt(folder: string, name: string, accept: (socket: Socket) => void): Promise<Handle> {
  if (IS_WINDOWS) return lock(join(folder, name), true) ?? Promise.reject(new Error("its lock is in use"));
  // Bind to a temporary name and rename the file, because the runtime deletes the bound name when the server closes.
  const bound = `${randomBytes(8).toString("hex")}.new`;
  const server = createServer((socket) => accept(inBackground(socket))).on("error", () => {});
  try {
    // Without `exclusive`, the primary process of node:cluster would own the socket, and keep it open after this one
    // ends.
    await withAddress(folder, bound, (path) => once(server.listen({ path, exclusive: true }), "listening"));
    await chmod(join(folder, bound), PRIVATE_FILE);
    await rename(join(folder, bound), join(folder, name));
    return server.unref();
  } catch (error) {
    server.close();
    throw error;
  }
}

/** Connects to a socket. The caller must destroy the connection. */
export function connectTo(folder: string, name: string): Promise<Answer> {
  if (IS_WINDOWS) return Promise.resolve(probeLock(join(folder, name)) === "refused" ? "refused" : "unknown");
  return withAddress(folder, name, (path) =>
    new Promise<Answer>((resolve) => {
      const socket = untraced(() => connect({ path }));
      const settle = (answer: Answer): void => {
        cancel();
        if (answer !== socket) socket.destroy();
        resolve(answer);
      };
      const cancel = runningTime(UNHELD_CLOCK).after(CONNECT_TIMEOUT, () => settle("unknown"));
      socket.on("error", (error) => settle(codeOf(error) === "ECONNREFUSED" ? "refused" : "unknown"));
      socket.once("connect", () => settle(inBackground(socket)));
    })).catch(() => "unknown");
}

/** Connects to a socket and hangs up. */
export async function probe(folder: string, name: string): Promise<"accepted" | "refused" | "unknown"> {
  if (IS_WINDOWS) return probeLock(join(folder, name));
  const answer = await connectTo(folder, name);
  if (typeof answer === "string") return answer;
  answer.destroy();
  return "accepted";
}

/**
 * Keeps a connection open without keeping the process alive. Nothing is ever sent, but the socket must read to notice
 * that the other side has closed.
 */
function inBackground(socket: Socket): Socket {
  socket.on("error", () => {}).on("end", () => socket.destroy()).resume().unref();
  return socket;
}

/**
 * Calls `use` with a path to the socket that is within `SOCKET_PATH_BYTES`. If the real path is longer, it goes through
 * a symbolic link to the folder.
 */
async function withAddress<Result>(
  folder: string,
  name: string,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  if (!isGranted({ name: "net" })) throw new Error("Deno needs --allow-net without a list for Unix sockets");
  const path = join(folder, name);
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES) return await use(path);
  // Prefer the link in /proc/self/fd. A link in /tmp would be left behind if the process were killed.
  if (hasDescriptorLinks()) {
    const handle = await open(folder, "r");
    return await use(join(DESCRIPTOR_LINKS, String(handle.fd), name)).finally(() => handle.close());
  }
  if (!isGranted({ name: "read" }) || !isGranted({ name: "write" })) {
    throw new Error("Deno needs --allow-read and --allow-write without a list for so long a directory");
  }
  if (["fs.read", "fs.write"].some((scope) => process.permission?.has(scope) === false)) {
    throw new Error(
      `Node needs --allow-fs-read=${DESCRIPTOR_LINKS} for so long a directory, or all files outside Linux`,
    );
  }
  // Use /tmp and not TMPDIR, which may itself be too long.
  const temporary = await mkdtemp("/tmp/democracy-");
  const shortcut = join(temporary, "to");
  try {
    await symlink(folder, shortcut);
    return await use(join(shortcut, name));
  } finally {
    await remove(shortcut).then(() => rmdir(temporary)).catch(() => {});
  }
}
