/** The snippets as strict TypeScript, with the frameworks' own types. `nest_nightly_test.ts` compiles that for NestJS. */

import { assertEquals } from "@std/assert";
import { docBlock, docBlocks, readPages } from "../../../../support/harness/doc_pages.ts";
import { Project } from "../project.ts";
import { PACKAGES } from "./middleware.ts";

const PAGE = "docs/guides/http-servers.md";
const TYPES = ["node", "express", "cookie-session", "koa", "koa-mount"].map((name) => `@types/${name}`);
const USER_CODE = `import type { LeadContext } from "@polis/democracy";
  export declare function saveOrder(order: unknown, lead: LeadContext): Promise<{ id: number }>;
  export declare function checkOrder(order: unknown): { item: string };
  export { saveOrder as logIn };`;
const OPTIONS = {
  strict: true,
  noEmit: true,
  skipLibCheck: true,
  module: "preserve",
  target: "es2022",
  types: ["node"],
};

const typed = (name) => name.replace(/js$/u, "ts");

Deno.test("the snippets of docs/guides/http-servers.md compile strictly, with the types that the page gives", async () => {
  await using project = new Project();
  await project.install([...PACKAGES, ...TYPES, "next", "typescript"]);
  const snippets = (await docBlocks()).filter(({ path, language }) => path === PAGE && language === "js");
  assertEquals(snippets.length, 9);
  const others = [await docBlock("js", "// democracy.mjs"), await docBlock("ts", "// global.d.ts")];
  project.add(...[...snippets.map(({ text }) => text), ...others].map((text) => text.replace(/.*/u, typed)));
  for (const name of ["orders.mts", "accounts.mts"]) project.write(name, USER_CODE);
  const changes = (await readPages()).get(PAGE).matchAll(/^\| `(.+?)` +\| `(.+?)` +\| `(.+?)` +\|$/gmu);
  for (const [, file, from, to] of changes) project.edit(typed(file), from, to);
  project.write("tsconfig.json", JSON.stringify({ compilerOptions: OPTIONS }));
  await project.node("node_modules/typescript/bin/tsc");
});
