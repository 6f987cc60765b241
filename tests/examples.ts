/**
 * The programs in `examples/`, and the blocks of the documentation that are whole files.
 *
 * @module
 */

import { cpSync } from "node:fs";
import { docBlock } from "../support/harness/doc_pages.ts";
import { ROOT } from "../support/base/process.ts";

/** The text of a file in `examples/`. */
export function readExample(path: string): string {
  return Deno.readTextFileSync(`${ROOT}/examples/${path}`);
}

/** The files in a folder of examples, without those that a start installs or builds there. */
export function examplePaths(folder = "examples"): string[] {
  return [...Deno.readDirSync(`${ROOT}/${folder}`)]
    .filter(({ name }) => !/^(\..*|node_modules|build|dist|deno\.lock)$/u.test(name))
    .flatMap(({ name, isDirectory }) => isDirectory ? examplePaths(`${folder}/${name}`) : `${folder}/${name}`);
}

/** Copies the files of `examples/NAME` into `folder`. */
export function copyExample(name: string, folder: string): void {
  const source = `examples/${name}`;
  for (const path of examplePaths(source)) cpSync(`${ROOT}/${path}`, folder + path.slice(source.length));
}

/** Writes the blocks into `folder`. The first line of each is a comment with its name. */
export async function writeExamples(folder: string): Promise<void> {
  const examples = await Promise.all([
    docBlock("js", "// crunch.mjs"),
    docBlock("js", "// service.mjs"),
    docBlock("js", "// service.spec.mjs"),
    docBlock("js", "// service_test.mjs"),
    docBlock("js", "// cluster.test.mjs"),
    docBlock("js", "// schedule.mjs"),
    docBlock("js", "// consume.mjs"),
  ]);
  await Deno.mkdir(folder, { recursive: true });
  for (const text of examples) {
    await Deno.writeTextFile(`${folder}/${text.slice("// ".length, text.indexOf("\n"))}`, text);
  }
}
