/**
 * Release preconditions.
 *
 * @module
 */

import { basename, dirname } from "node:path";
import { RELEASES } from "./releases.ts";
import { capture } from "../../support/base/process.ts";
import type { Config } from "../../support/base/config.ts";
import { REPOSITORY_VARIABLE } from "../npm/manifest.ts";

/** A release candidate, as read from the files and git. */
export interface Candidate {
  readonly version: string;
  /** The generated files that differ from `deno.json`. */
  readonly outdated: readonly string[];
  readonly changelog: string;
  /** The release tag, if it exists yet. */
  readonly tag: string | undefined;
  /** The repository's web URL. */
  readonly repository: string | undefined;
  /** Uncommitted changes. */
  readonly changes: readonly string[];
}

/** Semantic Versioning 2, without build metadata, which no registry takes. */
const VERSION = /^\d+\.\d+\.\d+(-[\da-z.-]+)?$/i;

/** Returns why the next release cannot have this version, if so. */
export function whyTaken(version: string): string | undefined {
  const release = RELEASES.find((each) => each.version === version);
  return release && `the release ${release.commit} already has the version ${version}: raise "version" in deno.json`;
}

/** Returns why a tarball is not the npm package of this version, if so. */
export async function whyNotPackage(
  tarball: string,
  config: Pick<Config, "name" | "version">,
  repository: string | undefined,
): Promise<string | undefined> {
  const args = ["-xzOf", basename(tarball), "package/package.json"];
  const { ok, stdout, stderr } = await capture("tar", args, { cwd: dirname(tarball) });
  if (!ok) return `cannot read the package ${tarball}: ${stderr.trim()}`;
  const manifest = JSON.parse(stdout);
  // npm compares this field with the provenance only at the real upload, which no rehearsal reaches.
  if (repository !== undefined && manifest.repository?.url !== `git+${repository}.git`) {
    return `${tarball} must name the repository ${repository}, got ${manifest.repository?.url ?? "none"}`;
  }
  const [found, wanted] = [manifest, config].map(({ name, version }) => `${name}@${version}`);
  return found === wanted ? undefined : `${tarball} must hold ${wanted}, got ${found}`;
}

/** Returns the problems that block the release. */
export function obstaclesOf(candidate: Candidate): readonly string[] {
  const { version, outdated, changelog, tag, repository, changes } = candidate;
  const found: string[] = [];
  if (!VERSION.test(version)) found.push(`"version" in deno.json must be like 1.2.3, got "${version}"`);
  const taken = whyTaken(version);
  if (taken !== undefined) found.push(taken);
  if (outdated.length > 0) found.push(`run "deno task build:manifest" to update ${outdated.join(" and ")}`);
  if (tag !== undefined && tag !== `v${version}`) found.push(`the tag must be "v${version}", got "${tag}"`);
  const [, dated] = new RegExp(`^## \\[${version.replaceAll(".", "\\.")}\\] - (.*)$`, "m").exec(changelog) ?? [];
  if (dated === undefined) found.push(`CHANGELOG.md must have a section "## [${version}] - date"`);
  else if (!/^\d{4}-\d\d-\d\d$/.test(dated)) {
    found.push(`the section of ${version} in CHANGELOG.md must have a date like 2026-01-31, got "${dated}"`);
  }
  if (repository === undefined) {
    found.push(
      `the repository URL is unknown: add a git remote "origin" on the web, or set ${REPOSITORY_VARIABLE}`,
    );
  }
  if (changes.length > 0) found.push(`these files have uncommitted changes: ${changes.join(", ")}`);
  return found;
}
