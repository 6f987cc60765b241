/**
 * Imitates containers and machines with Linux namespaces.
 *
 * @module
 */

import { capture } from "../../../support/base/process.ts";
import type { Program } from "../peers/contender.ts";

/** A running kernel. Its processes read this file in place of the real boot id. */
export interface Machine {
  readonly bootIdFile: string;
}

/** What outlasts the restarts of a container. */
export interface Container {
  /** Its name in the network, and its host name. */
  readonly name: string;
  /** Its home and temporary directory. */
  readonly home: string;
  readonly machine: Machine;
  /** Its pid 1. A shell does not pass SIGTERM on. With "none", the member shares the pids of the host. */
  readonly init: "member" | "shell" | "none";
}

const OWN_PIDS = ["--pid", "--fork", "--kill-child", "--mount-proc"];
const SET_UP = 'mount --bind "$1" /proc/sys/kernel/random/boot_id && hostname "$2" && shift 2 && exec "$@"';
/** Without the second command, a shell may replace itself with the first. */
const SHELL = ["sh", "-c", '"$@"; exit $?', "sh"];

/** Wraps a command to run in a container. `enter` is the command prefix of its network. */
export function within(
  { name, home, machine, init }: Container,
  enter: readonly string[],
  command: Program,
): Program {
  const unshare = ["unshare", "--mount", "--uts", ...init === "none" ? [] : OWN_PIDS];
  const setUp = ["sh", "-c", SET_UP, "sh", machine.bootIdFile, name];
  const env = ["env", "-i", `PATH=${Deno.env.get("PATH")}`, `HOME=${home}`, `TMPDIR=${home}`];
  const prefix = [...enter, ...unshare, ...setUp, ...env, ...init === "shell" ? SHELL : []];
  const [program = "", ...args] = [...prefix, command.program, ...command.args];
  return { program, args };
}

/** Sends SIGTERM to a container's pid 1. `pid` is that of the command from {@linkcode within}, which is its parent. */
export function terminateInit(pid: number): void {
  const init = Number.parseInt(Deno.readTextFileSync(`/proc/${pid}/task/${pid}/children`));
  Deno.kill(init, "SIGTERM");
}

/** Returns why a container cannot be started, or undefined if it can. */
export async function reasonAgainstContainers(): Promise<string | undefined> {
  const container: Container = { name: "probe", home: "/", machine: { bootIdFile: "/dev/null" }, init: "member" };
  const { program, args } = within(container, [], { program: "node", args: ["--version"] });
  const { ok, stderr } = await capture(program, args);
  return ok ? undefined : `a container needs unshare, mount, hostname and node: ${stderr.trim()}`;
}
