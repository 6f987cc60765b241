/**
 * The outcome of a run, and its closing line.
 *
 * @module
 */

import { isAllowedSkip } from "./skips.ts";

/** The outcome of one test or step. */
export interface Result {
  readonly name: string;
  readonly outcome: "passed" | "failed" | "skipped";
}

const ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', apos: "'", amp: "&" };

/** Reads a JUnit report of Deno, Node or Bun. */
export function readJUnit(report: string): Result[] {
  return report.split('<testcase name="').slice(1).map((text) => {
    const reason = /<skipped [^>]*message="([^"]+)"/u.exec(text)?.[1];
    const name = text.slice(0, text.indexOf('"')) + (reason === undefined ? "" : ` (skipped: ${reason})`);
    return {
      // Node escapes a quotation mark twice.
      name: name.replaceAll(/&(?:amp;(?=quot;))?(\w+);/gu, (whole, entity) => ENTITIES[entity] ?? whole),
      outcome: /<(failure|error)\b/u.test(text) ? "failed" : text.includes("<skipped") ? "skipped" : "passed",
    };
  });
}

/** Lists the skips and failures, and ends with `N passed, N failed, N skipped`. In CI, most skips count as failures. */
export function summarize(results: readonly Result[], isCi: boolean): { text: string; ok: boolean } {
  const names: Record<Result["outcome"], string[]> = { passed: [], failed: [], skipped: [] };
  for (const { name, outcome } of results) {
    if (isCi && outcome === "skipped" && !isAllowedSkip(name)) names.failed.push(`${name}: CI may not skip this`);
    else names[outcome].push(name);
  }
  if (results.length === 0) names.failed.push("no test was selected");
  const lines = [
    ...names.skipped.map((name) => `SKIPPED ${name}`),
    ...names.failed.map((name) => `FAILED ${name}`),
    `${names.passed.length} passed, ${names.failed.length} failed, ${names.skipped.length} skipped`,
  ];
  return { text: lines.join("\n"), ok: names.failed.length === 0 };
}

/** Prints the summary, and ends the task. */
export function conclude(results: readonly Result[]): never {
  const { text, ok } = summarize(results, !["", "0", "false"].includes(Deno.env.get("CI") ?? ""));
  console.log(`\nafter ${Math.round(performance.now() / 1000)} s\n${text}`);
  Deno.exit(ok ? 0 : 1);
}
