/**
 * Recognizes the rare abort of Node 20 that `docs/troubleshooting.md` describes. It comes after the exit's listeners,
 * when Node stops the worker threads, so it spoils only the exit code.
 *
 * @module
 */

import { capture } from "../../../scripts/base/process.ts";

/** Whether a program that has called `process.exit()` with an open member has died of that abort, and no other. */
export async function isNodeAbort(runtime: string, { signal }: Deno.CommandStatus, stderr: string): Promise<boolean> {
  if (signal !== "SIGABRT" || !stderr.includes("FATAL ERROR: v8::FromJust Maybe value is Nothing")) return false;
  return (await capture(runtime, ["--version"])).stdout.startsWith("v20.");
}
