/**
 * What Windows and macOS lack.
 *
 * @module
 */

const { os } = Deno.build;
const isWindows = os === "windows";

/** The reason to skip what needs each feature, or false if this system has it. Linux has them all. */
export const LACKS = {
  sigstop: isWindows && "Windows has no SIGSTOP",
  signals: isWindows && "Windows cannot send a signal that a process can catch",
  /** A system that has them also has `sh`. */
  processGroups: isWindows && "Windows has no process groups",
  unixSockets: isWindows && "Node has no Unix sockets on Windows",
  unixFiles: isWindows && "Windows lacks the modes, names and devices of Unix files",
  symlinks: isWindows && "symbolic links need a privilege on Windows",
  zoneVariable: isWindows && "Deno ignores TZ on Windows",
  dualStack: isWindows && "Deno's IPv6 sockets take no IPv4 on Windows",
  loopbackRange: os === "darwin" && "macOS has no 127.0.0.2",
  largeDatagrams: os === "darwin" && "macOS sends no datagram above 9216 bytes",
  linux: os !== "linux" && "it needs Linux",
} as const;
