/**
 * The outcome of a run, and its closing line.
 *
 * @module
 */

import { stripVTControlCharacters } from "node:util";
import { isAllowedSkip } from "./skips.ts";

/** The outcome of one test or step. */
export interface Result {
  readonly name: string;
  readonly outcome: "passed" | "failed" | "skipped";
  /** Why it failed. */
  readonly message?: string;
}

/** In characters: the room for all failures, which a short tail of the output must hold, and for one excerpt. */
const ROOM = { failures: 1000, longest: 600, shortest: 40 };

const ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', apos: "'", amp: "&" };

function unescapeXml(text: string): string {
  // Node escapes a quotation mark twice.
  return text.replaceAll(
    /&(?:amp;(?=quot;))?(#?)(\w+);/gu,
    (whole, hash, entity) => hash ? String.fromCodePoint(Number(`0${entity}`)) : ENTITIES[entity] ?? whole,
  );
}

/** Reads a JUnit report of Deno, Node or Bun. */
export function readJUnit(report: string): Result[] {
  return report.split('<testcase name="').slice(1).map((text) => {
    const reason = /<skipped [^>]*message="([^"]+)"/u.exec(text)?.[1];
    const name = text.slice(0, text.indexOf('"')) + (reason === undefined ? "" : ` (skipped: ${reason})`);
    const message = /<(?:failure|error) [^>]*?message="([^"]+)"/u.exec(text)?.[1];
    return {
      name: unescapeXml(name),
      ...message === undefined ? {} : { message: unescapeXml(message) },
      outcome: /<(failure|error)\b/u.test(text) ? "failed" : text.includes("<skipped") ? "skipped" : "passed",
    };
  });
}

/** Returns a message as one indented line of at most `length` characters. A long one loses its middle. */
function excerptOf(message: string, length: number): string {
  const line = `  ${stripVTControlCharacters(message).replaceAll(/\s+/gu, " ").trim()}`;
  const tail = Math.floor(length / 3);
  return line.length <= length ? line : `${line.slice(0, length - tail - 1)}…${line.slice(-tail)}`;
}

/** Names each failure. Their messages share the room that the names leave. */
function listFailures(failures: readonly Result[]): string[] {
  const left = ROOM.failures - failures.map(({ name }) => `FAILED ${name}\n`).join("").length;
  const share = Math.min(Math.floor(left / failures.length), ROOM.longest);
  return failures.map(({ name, message }) =>
    message && share >= ROOM.shortest ? `FAILED ${name}\n${excerptOf(message, share)}` : `FAILED ${name}`
  );
}

/** Whether this run is one of CI. */
export const IS_CI: boolean = !["", "0", "false"].includes(Deno.env.get("CI") ?? "");

/** In CI, most skips count as failures. */
export function judged(result: Result, isCi: boolean): Result {
  return isCi && result.outcome === "skipped" && !isAllowedSkip(result.name)
    ? { name: `${result.name}: CI may not skip this`, outcome: "failed" }
    : result;
}

/** Lists the skips and failures, and ends with `N passed, N failed, N skipped`. */
export function summarize(results: readonly Result[], isCi: boolean): { text: string; ok: boolean } {
  const all = results.map((result) => judged(result, isCi));
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(all, ({ outcome }) => outcome);
  if (results.length === 0) failed.push({ name: "no test was selected", outcome: "failed" });
  const lines = [
    ...skipped.map(({ name }) => `SKIPPED ${name}`),
    ...listFailures(failed),
    `${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ];
  return { text: lines.join("\n"), ok: failed.length === 0 };
}

/** Prints the summary, and ends the task. */
export function conclude(results: readonly Result[]): never {
  const { text, ok } = summarize(results, IS_CI);
  console.log(`\nafter ${Math.round(performance.now() / 1000)} s\n${text}`);
  Deno.exit(ok ? 0 : 1);
}
