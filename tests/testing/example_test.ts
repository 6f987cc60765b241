// Registers the Deno test of docs/guides/testing.md as it stands.
import { pathToFileURL } from "node:url";
import { writeExamples } from "../examples.ts";

const folder = await Deno.makeTempDir({ prefix: "democracy_examples_" });
try {
  await writeExamples(folder);
  await import(pathToFileURL(`${folder}/service_test.mjs`).href);
} finally {
  await Deno.remove(folder, { recursive: true });
}
