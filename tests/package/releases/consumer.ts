/**
 * Compiles and runs the programs in `consumers/`. Never change one after its release: it stands for users' programs.
 *
 * @module
 */

import { readdirSync } from "node:fs";
import ts from "typescript";
import { runJobs } from "../../support/harness/lanes.ts";
import { programOf, publicNames } from "./declarations.ts";
import { type Project, runIn } from "./projects.ts";

export const CONSUMERS: readonly string[] = readdirSync(new URL("consumers", import.meta.url));

/** Returns the compiler's errors, and the failure of each consumer that does not run to its end. */
export async function consumerBreaks(project: Project, consumers: readonly string[]): Promise<string[]> {
  const program = programOf(project, consumers.map((name) => `${project.cwd}/${name}`));
  const breaks = ts.getPreEmitDiagnostics(program).map(({ file, start = 0, messageText }) =>
    `line ${file ? file.getLineAndCharacterOfPosition(start).line + 1 : "?"} of ${file?.fileName.split("/").at(-1)}: ` +
    ts.flattenDiagnosticMessageText(messageText, " ")
  );
  program.emit();
  return [...breaks, ...await runConsumers(project, consumers)];
}

/** Runs consumers that {@linkcode consumerBreaks} has compiled in this project. */
async function runConsumers(project: Project, consumers: readonly string[]): Promise<string[]> {
  const jobs = consumers.map((name) => ({ run: () => runIn(project, [name.replace(/\.mts$/u, ".mjs")]) }));
  // Together they need more processor time than a busy machine gives within the time limit of one.
  const runs = await runJobs(jobs, 3);
  return runs.flatMap(({ ok, stdout, stderr }, index) =>
    ok && stdout.endsWith("done\n") ? [] : [`${consumers[index]} does not run: ${stdout}${stderr}`]
  );
}

/** Returns the package's public names that none of the consumers mentions. */
export function unusedNames(project: Project, consumers: readonly string[]): string[] {
  const text = consumers.map((name) => Deno.readTextFileSync(`${project.cwd}/${name}`)).join("\n");
  const used = new Set(text.replaceAll(/^\s*\/\/.*$/gmu, "").match(/\w+/gu));
  return publicNames(project).filter((name) => !used.has(name));
}
