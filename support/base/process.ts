/**
 * Subprocess helpers. Deno is started by its executable path, because a task run through `npx` has no `deno` on PATH.
 *
 * @module
 */

import { fileURLToPath } from "node:url";
import { sendSignal } from "./signals.ts";
import { ownDescendants } from "./descendants.ts";

/** The repository root, without a trailing slash. */
export const ROOT: string = fileURLToPath(new URL("../..", import.meta.url)).replace(/[\\/]$/, "");

/**
 * Makes tests load the assertion library from npm instead of JSR. Tasks always pass this flag so
 * that they behave the same everywhere. Running `deno test` directly needs this flag or access to JSR, and also
 * `--no-check`, because most tests have no type annotations.
 */
export const NPM_IMPORTS: string = `--import-map=${ROOT}/support/npm_only.import_map.json`;

/**
 * Variables for a program that talks only to this machine. Node reads a proxy's certificates at every start, which can
 * take longer than the rest of that start.
 */
export const LOOPBACK_ONLY: Readonly<Record<string, string>> = { NODE_EXTRA_CA_CERTS: "" };

/** Options for running a program. */
export interface RunOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Time until the program is killed, in ms. Unlimited by default. */
  readonly timeout?: number;
}

/** A program's exit status and output. */
export interface RunResult {
  readonly ok: boolean;
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Whether it was killed because it took longer than `timeout`. */
  readonly timedOut: boolean;
}

/** Writes the whole text to stdout unchanged. */
export function print(text: string): void {
  const bytes = new TextEncoder().encode(text);
  for (let written = 0; written < bytes.length;) written += Deno.stdout.writeSync(bytes.subarray(written));
}

function commandOf(program: string, args: readonly string[], options: RunOptions, output: "inherit" | "piped") {
  return new Deno.Command(program, {
    args: [...args],
    cwd: options.cwd ?? ROOT,
    env: { ...options.env },
    stdin: "null",
    stdout: output,
    stderr: output,
  });
}

/** Kills the child on timeout. `stop` cancels the timer and returns whether it fired. */
function bound(child: Deno.ChildProcess, timeout: number | undefined): { stop(): boolean } {
  let timedOut = false;
  const timer = timeout === undefined ? undefined : setTimeout(() => {
    timedOut = true;
    sendSignal(child, "SIGKILL");
  }, timeout);
  return {
    stop(): boolean {
      clearTimeout(timer);
      return timedOut;
    },
  };
}

/** Runs a program with inherited output. Resolves with whether it exited with 0. */
export async function show(program: string, args: readonly string[], options: RunOptions = {}): Promise<boolean> {
  const child = commandOf(program, args, options, "inherit").spawn();
  const limit = bound(child, options.timeout);
  const { success } = await child.status;
  if (limit.stop()) console.log(`killed: "${args[0]}" took longer than ${options.timeout} ms`);
  return success;
}

/** A running program that can be killed with its descendants. */
export interface Followed {
  readonly pid: number;
  /** Resolves once it has exited and all output has been forwarded. */
  readonly ended: Promise<Deno.CommandStatus>;
  /** Kills its process group. */
  kill(): void;
}

/** Programs to kill when this process is terminated. A terminal signals only its own process group. */
const followed = new Set<Followed>();
let forwarding = false;

function forwardSignals(): void {
  if (forwarding || Deno.build.os === "windows") return;
  forwarding = true;
  for (const [signal, code] of [["SIGINT", 130], ["SIGTERM", 143], ["SIGHUP", 129]] as const) {
    Deno.addSignalListener(signal, () => {
      for (const each of followed) each.kill();
      Deno.exit(code);
    });
  }
}

/** How long to wait for output after a program exits, in ms. */
const LEFTOVER = 5000;

function readText(
  bytes: ReadableStream<Uint8Array>,
  take: (text: string) => void,
): { done: Promise<void>; stop(): void } {
  const reader = bytes.getReader();
  const decoder = new TextDecoder();
  const read = async (): Promise<void> => {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      take(decoder.decode(chunk.value, { stream: true }));
    }
  };
  return { done: read(), stop: () => void reader.cancel() };
}

/** Runs a program in its own process group and streams its output. */
export function follow(
  program: string,
  args: readonly string[],
  options: Omit<RunOptions, "timeout">,
  take: (text: string, stream: "stdout" | "stderr") => void,
): Followed {
  forwardSignals();
  ownDescendants();
  const detached = Deno.build.os !== "windows";
  const child = new Deno.Command(program, {
    args: [...args],
    cwd: options.cwd ?? ROOT,
    env: { ...options.env },
    detached,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const readings = (["stdout", "stderr"] as const).map((stream) => {
    return readText(child[stream], (text) => take(text, stream));
  });
  const result: Followed = {
    pid: child.pid,
    ended: child.status.then(async (status) => {
      // Leftover children may keep the pipes open forever.
      const limit = setTimeout(() => readings.forEach(({ stop }) => stop()), LEFTOVER);
      await Promise.all(readings.map(({ done }) => done));
      clearTimeout(limit);
      followed.delete(result);
      return status;
    }),
    kill(): void {
      try {
        if (detached) Deno.kill(-child.pid, "SIGKILL");
        else child.kill("SIGKILL");
      } catch {
        // The process has already exited.
      }
    },
  };
  followed.add(result);
  return result;
}

/** Runs a program and keeps its output; a program that cannot be started counts as one that failed. */
export async function capture(
  program: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  let child: Deno.ChildProcess;
  try {
    child = commandOf(program, args, options, "piped").spawn();
  } catch (error) {
    return { ok: false, code: 127, stdout: "", stderr: String(error), timedOut: false };
  }
  const limit = bound(child, options.timeout);
  const { success, code, stdout, stderr } = await child.output();
  const timedOut = limit.stop();
  const text = new TextDecoder();
  return { ok: success, code, stdout: text.decode(stdout), stderr: text.decode(stderr), timedOut };
}

/** Runs a program whose output matters only when it fails. */
export async function mustRun(program: string, args: readonly string[], options: RunOptions = {}): Promise<void> {
  const { ok, stdout, stderr } = await capture(program, args, options);
  if (!ok) throw new Error(`"${[program, ...args].join(" ")}" failed:\n${stdout}${stderr}`);
}
