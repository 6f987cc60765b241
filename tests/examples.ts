/**
 * The examples of the documentation that are whole files. The first line of each is a comment with its name.
 *
 * @module
 */

import { readmeBlock } from "./readme.ts";

/** Writes the examples into `folder`. */
export async function writeExamples(folder: string): Promise<void> {
  const examples = await Promise.all([
    readmeBlock("js", "// crunch.mjs"),
    readmeBlock("js", "// service.mjs"),
    readmeBlock("js", "// service.spec.mjs"),
    readmeBlock("js", "// service_test.mjs"),
    readmeBlock("js", "// cluster.test.mjs"),
    readmeBlock("js", "// schedule.mjs"),
    readmeBlock("js", "// consume.mjs"),
    readmeBlock("js", "// server.mjs"),
    readmeBlock("js", "// operator.mjs"),
  ]);
  await Deno.mkdir(folder, { recursive: true });
  for (const text of examples) {
    await Deno.writeTextFile(`${folder}/${text.slice("// ".length, text.indexOf("\n"))}`, text);
  }
}
