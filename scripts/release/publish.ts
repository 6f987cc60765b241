/**
 * Publishes a release to both registries. They cannot change in one step, so everything is rehearsed first, npm goes
 * before JSR, and a second run finishes what a failed one left. Neither needs a token: both trust the workflow's identity
 * on GitHub, and in a terminal both ask for approval.
 *
 * @module
 */

import type { RunResult } from "../../support/base/process.ts";

/** What to publish. */
export interface Publication {
  readonly name: string;
  readonly version: string;
  /** The path of the npm package's tarball. */
  readonly tarball: string;
}

/** npm runs in the root, and Deno in the package for JSR. */
export type Program = "npm" | "deno";

/** Runs a program, and captures its output. */
export type Run = (program: Program, args: readonly string[]) => Promise<RunResult>;

/** Runs a program in the terminal, without which it cannot ask for approval. Resolves with whether it succeeded. */
export type Upload = (program: Program, args: readonly string[]) => Promise<boolean>;

function failureOf(command: readonly string[]): string {
  return `"${command.join(" ")}" failed. Mend the cause and run the release again`;
}

/** Returns the versions that npm has, or undefined if it does not know the package. */
async function versionsOnNpm(name: string, run: Run): Promise<readonly string[] | undefined> {
  const { ok, stdout, stderr } = await run("npm", ["view", name, "versions", "--json"]);
  if (ok) return [JSON.parse(stdout)].flat();
  if (/\bE404\b/u.test(stdout + stderr)) return undefined;
  throw new Error(`Cannot ask npm for the versions of ${name}:\n${stderr}`);
}

/**
 * Publishes to each registry that lacks the version. Deno skips a version that JSR has.
 *
 * @throws {Error} If a step fails. No later step has run then.
 */
export async function publish({ name, version, tarball }: Publication, run: Run, upload: Upload): Promise<void> {
  const versions = await versionsOnNpm(name, run);
  if (versions === undefined) {
    throw new Error(
      `npm does not have ${name} yet, and trusts a workflow only for a package that exists. ` +
        'Follow "Before the first release" in .github/CONTRIBUTING.md, and run the release again',
    );
  }
  // npm refuses a prerelease without a tag, and "latest" would install it for everybody.
  const toNpm = ["npm", ["publish", tarball, "--tag", version.includes("-") ? "next" : "latest"]] as const;
  const toJsr = ["deno", ["publish"]] as const;
  const steps = versions.includes(version) ? [toJsr] : [toNpm, toJsr];
  for (const [program, args] of steps) {
    const dryRun = [...args, "--dry-run"];
    const { ok, stdout, stderr } = await run(program, dryRun);
    if (!ok) throw new Error(`${failureOf([program, ...dryRun])}:\n${stdout}${stderr}`);
  }
  for (const [program, args] of steps) {
    if (!await upload(program, args)) throw new Error(failureOf([program, ...args]));
  }
}
