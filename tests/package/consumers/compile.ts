/**
 * Compiles and runs the programs in `programs/`, as a strict Node project does.
 *
 * @module
 */

import { cpSync, readdirSync } from "node:fs";
import ts from "typescript";
import type { Folder } from "../../repository_copy.ts";
import { runJobs } from "../../../support/harness/lanes.ts";
import { install, type Project, runIn } from "../releases/projects.ts";

const PROGRAMS = new URL("programs", import.meta.url);

export const CONSUMERS: readonly string[] = readdirSync(PROGRAMS);

/** Returns a project with today's package and the consumers. */
export async function consumersProject(): Promise<Folder> {
  const project = await install([["kubernetes-models", "@types/node", "@nestjs/core"]]);
  cpSync(PROGRAMS, project.cwd, { recursive: true });
  return project;
}

/** Returns the compiler's program for these files of the project. */
export function programOf({ cwd }: Project, files: readonly string[]): ts.Program {
  return ts.createProgram(files.map((name) => `${cwd}/${name}`), {
    strict: true,
    skipLibCheck: true,
    lib: ["lib.esnext.d.ts"],
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.NodeNext,
    types: ["node"],
    typeRoots: [`${cwd}/node_modules/@types`],
  });
}

/** Returns the compiler's errors, and the failure of each consumer that does not run to its end. */
export async function consumerBreaks(project: Project, consumers: readonly string[]): Promise<string[]> {
  const program = programOf(project, consumers);
  const breaks = ts.getPreEmitDiagnostics(program).map(({ file, start = 0, messageText }) =>
    `line ${file ? file.getLineAndCharacterOfPosition(start).line + 1 : "?"} of ${file?.fileName.split("/").at(-1)}: ` +
    ts.flattenDiagnosticMessageText(messageText, " ")
  );
  program.emit();
  const jobs = consumers.map((name) => ({ run: () => runIn(project, [name.replace(/\.mts$/u, ".mjs")]) }));
  // Together they need more processor time than a busy machine gives within the time limit of one.
  const runs = await runJobs(jobs, 3);
  const failures = runs.flatMap(({ ok, stdout, stderr }, index) =>
    ok && stdout.endsWith("done\n") ? [] : [`${consumers[index]} does not run: ${stdout}${stderr}`]
  );
  return [...breaks, ...failures];
}
