/**
 * The skips that CI accepts. A program that can be installed belongs in `scripts/ci_tools.sh` instead.
 *
 * @module
 */

/** The reasons for what a machine or a runtime cannot have. */
const ALLOWED = [
  "this machine has no IPv6",
  "this machine has only loopback addresses",
  "/var/tmp is not on the root file system",
  "only root can give one away",
  "only root can change its user",
  // `deno compile` downloads it from outside the npm registry.
  "Deno could not fetch its runtime",
  "this runtime cannot",
  "this Node came without its headers",
  "it needs JSR",
];

/** Whether CI may skip the test of this name. Only Linux can run them all. */
export function isAllowedSkip(name: string): boolean {
  return Deno.build.os !== "linux" || ALLOWED.some((reason) => name.includes(`(skipped: ${reason}`));
}
