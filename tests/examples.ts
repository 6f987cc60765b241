/**
 * The examples of the documentation that are whole files. The first line of each is a comment with its name.
 *
 * @module
 */

import { docBlock } from "./doc_pages.ts";

/** Writes the examples into `folder`. */
export async function writeExamples(folder: string): Promise<void> {
  const examples = await Promise.all([
    docBlock("js", "// crunch.mjs"),
    docBlock("js", "// service.mjs"),
    docBlock("js", "// service.spec.mjs"),
    docBlock("js", "// service_test.mjs"),
    docBlock("js", "// cluster.test.mjs"),
    docBlock("js", "// schedule.mjs"),
    docBlock("js", "// consume.mjs"),
    docBlock("js", "// server.mjs"),
    docBlock("js", "// operator.mjs"),
  ]);
  await Deno.mkdir(folder, { recursive: true });
  for (const text of examples) {
    await Deno.writeTextFile(`${folder}/${text.slice("// ".length, text.indexOf("\n"))}`, text);
  }
}
