/**
 * One run of `--check`: a GET request or a shell command.
 *
 * @module
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { onAbort } from "../../base/abort.ts";
import { canonicalHost, isLoopback } from "../../base/address.ts";
import { IS_WINDOWS } from "../../base/builtin.ts";
import { codeOf } from "../../base/error_code.ts";
import { describe } from "../../base/errors.ts";
import { directStatus } from "../http/direct_request.ts";
import type { Environment } from "../settings/settings.ts";
import { UsageError } from "../errors/usage_error.ts";

/** Resolves if the check passes, and rejects with the reason if not. Ends soon after `signal` aborts. */
export type Probe = (signal: AbortSignal) => Promise<void>;

/**
 * The check's command could not be started, which says nothing about the application's health. The message says how to
 * fix the setup.
 */
export class NotStartedError extends Error {
  override readonly name = "NotStartedError";
}

/** What the exit codes of a POSIX shell say about a command that it could not start. */
const SHELL_REFUSALS: Readonly<Record<number, string>> = {
  126: "the shell cannot execute it (exit code 126); make it executable",
  127: "the shell does not find it (exit code 127); install it, or give its full path",
};

/** Returns the probe for a URL or a command. Throws a UsageError if `target` is neither. */
export function probeOf(target: string, environment: Environment): Probe {
  if (target.trim() === "") throw new UsageError(`"check" must be a command or a URL, got ${describe(target)}`);
  if (isCommand(target)) return (signal) => runCheck(target, environment, signal);
  if (/^\w+:\/\/[^/]*@/u.test(target)) {
    throw new UsageError('The URL of "check" must have no user or password; use a command such as curl for that');
  }
  if (/^https?:/iu.test(target) && URL.canParse(target)) return requestProbe(new URL(target), environment);
  throw new UsageError(
    `The URL of "check" must be a valid http: or https: URL, got ${describe(target)}`,
  );
}

/** Whether a check runs in a shell, because it is no URL. */
export function isCommand(target: string): boolean {
  return !/^\w+:\/\//u.test(target);
}

function requestProbe(url: URL, environment: Environment): Probe {
  // A check of this machine must not go through a proxy, so it uses `directStatus` if a proxy is set. Otherwise
  // `fetch` is better: it honours Deno's flag to ignore certificate errors, and in Bun it resolves names under
  // `localhost` that the system does not know.
  const hasProxy = Object.entries(environment).some(([name, value]) => /^(?:https?|all)_proxy$/iu.test(name) && value);
  const bypassesProxy = hasProxy && isThisMachine(url);
  return async (signal) => {
    const status = await (bypassesProxy ? directStatus(url, { signal }) : fetchStatus(url, signal));
    if (status >= 400) throw new Error(`status ${status}`);
  };
}

/**
 * Whether the URL's host means "this machine". A proxy would send a request for such a host to the proxy's own machine.
 */
export function isThisMachine({ hostname }: URL): boolean {
  const host = canonicalHost(hostname.replace(/^\[|\]$/gu, ""))?.host;
  if (host === undefined) return /(?:^|\.)localhost\.?$/u.test(hostname);
  return isLoopback(host) || host === "0.0.0.0" || host === "::";
}

/** Follows the runtime's proxy settings, because another host may be reachable only through a proxy. */
async function fetchStatus(url: URL, signal: AbortSignal): Promise<number> {
  // Do not reuse connections. The server could close one at the wrong moment, which would fail a healthy application.
  const response = await fetch(url, { signal, redirect: "manual", headers: { connection: "close" } });
  await response.body?.cancel();
  return response.status;
}

async function runCheck(command: string, environment: Environment, signal: AbortSignal): Promise<void> {
  const [code, endedBy] = await runInShell(command, environment, signal).catch((error: Error) => {
    throw new NotStartedError(whyNoShell(error));
  });
  const refusal = IS_WINDOWS ? undefined : SHELL_REFUSALS[Number(code)];
  if (refusal !== undefined) throw new NotStartedError(refusal);
  if (code !== 0) throw new Error(code === null ? `ended by ${endedBy}` : `exit code ${code}`);
}

/** Resolves with the exit code and the signal. Rejects only if the shell does not start. */
async function runInShell(command: string, environment: Environment, signal: AbortSignal): Promise<unknown[]> {
  const child = spawn(command, { shell: true, detached: !IS_WINDOWS, stdio: "ignore", env: environment });
  return await once(child, "exit").finally(onAbort(signal, () => killTree(child)));
}

/** Explains a failure to spawn the shell, and names the cure. */
export function whyNoShell(error: Error): string {
  return codeOf(error) === "ENOENT"
    ? "a command needs a shell, and this system has none; set --check to a URL, or use an image with a shell"
    : `the shell did not start (${error.message}); remove that cause, or set --check to a URL`;
}

/** Kills a shell and all that it has started. */
function killTree(shell: ChildProcess): void {
  if (shell.pid === undefined) return;
  const killShell = (): void => void shell.kill("SIGKILL");
  try {
    if (!IS_WINDOWS) {
      process.kill(-shell.pid, "SIGKILL");
      return;
    }
    // A bare name would be looked for in the working directory first.
    const taskkill = `${process.env.SystemRoot}\\System32\\taskkill.exe`;
    spawn(taskkill, ["/f", "/t", "/pid", String(shell.pid)], { stdio: "ignore" })
      .on("error", killShell).on("exit", killShell);
  } catch {
    // The process group has already exited, or Deno's permissions allow running only the shell. Kill at least the
    // shell.
    killShell();
  }
}
