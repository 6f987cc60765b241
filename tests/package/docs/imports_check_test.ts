/** A block that looks like a whole program imports what it uses of ours, even if `deno test --doc` ignores it. */

import { assert, assertEquals } from "@std/assert";
import ts from "typescript";
import config from "../../../deno.json" with { type: "json" };
import { GUIDES } from "../../../support/base/pages.ts";
import { docBlocks } from "../../../support/harness/doc_pages.ts";
import { ROOT } from "../../../support/base/process.ts";

/** Parses one module, without its imports or any globals, so that a name resolves only if the module binds it. */
function parse(text: string): { file: ts.SourceFile; checker: ts.TypeChecker } {
  const file = ts.createSourceFile("module.ts", `${text}\nexport {};`, ts.ScriptTarget.ESNext, true);
  const options = { noLib: true, noResolve: true, types: [] };
  const host = { ...ts.createCompilerHost(options), getSourceFile: () => file, fileExists: () => false };
  return { file, checker: ts.createProgram([file.fileName], options, host).getTypeChecker() };
}

/** The values and types that an entry point exports. */
function exportsOf(path: string): string[] {
  const { file, checker } = parse(Deno.readTextFileSync(`${ROOT}/${path}`));
  const isStar = (node: ts.Node) => ts.isExportDeclaration(node) && node.exportClause === undefined;
  assert(!file.statements.some(isStar), `${path} should list its exports, because this check follows no "export *"`);
  return checker.getExportsOfModule(checker.getSymbolAtLocation(file)!).map(({ name }) => name);
}

const OUR_NAMES = new Set(Object.values(config.exports).flatMap(exportsOf));

/** Whether the block loads our package, or names its file in its first line. */
function looksWhole(text: string): boolean {
  const { importedFiles } = ts.preProcessFile(text, true, true);
  return importedFiles.some(({ fileName }) => fileName.includes(config.name)) || /^\/\/ \S+\.[cm]?[jt]s\b/u.test(text);
}

/** Whether the identifier is looked up in its scope, unlike the name of a property or of a declaration. */
function isReference(node: ts.Identifier): boolean {
  const { parent } = node;
  if (ts.isShorthandPropertyAssignment(parent)) return true;
  if (ts.isQualifiedName(parent)) return parent.left === node;
  if (ts.isExportSpecifier(parent)) {
    return parent.parent.parent.moduleSpecifier === undefined && (parent.propertyName ?? parent.name) === node;
  }
  return !["name", "propertyName", "label", "qualifier"].some((key) => Reflect.get(parent, key) === node);
}

/** Our names that a whole program uses without importing or declaring them. A fragment has none. */
function missingImports(text: string): string[] {
  if (!looksWhole(text)) return [];
  const { file, checker } = parse(text);
  const bindings = ts.SymbolFlags.Value | ts.SymbolFlags.Type | ts.SymbolFlags.Alias;
  const missing = new Set<string>();
  file.forEachChild(function visit(node) {
    if (ts.isIdentifier(node) && OUR_NAMES.has(node.text) && isReference(node)) {
      if (checker.resolveName(node.text, node, bindings, false) === undefined) missing.add(node.text);
    }
    node.forEachChild(visit);
  });
  return [...missing];
}

Deno.test("every whole program in the users' pages imports the names of ours that it uses", async () => {
  const blocks = (await docBlocks()).filter(({ path, language }) =>
    ["js", "ts"].includes(language) && !GUIDES.includes(path)
  );
  assert(blocks.some(({ text }) => looksWhole(text)), "the pages should have whole programs");
  const found = blocks.flatMap(({ path, text }) =>
    missingImports(text).map((name) => `${path}: ${name}, in the block that starts with ${text.split("\n")[0]}`)
  );
  assertEquals(found, [], "import these names");
});

Deno.test("the check finds the import that the README of 0.7.0 lacked", () => {
  const block = `import { kubernetes } from "@polis/democracy/kubernetes";

const democracy = new Democracy(kubernetes());
`;
  assertEquals(missingImports(block), ["Democracy"]);
  assertEquals(missingImports(`import { Democracy } from "@polis/democracy";\n${block}`), []);
});

Deno.test("the check tells a use from a declaration, a property and a fragment", () => {
  const cases: [string, string[]][] = [
    ["new Democracy(local());", []],
    ["// main.mjs\nnew Democracy(local());", ["Democracy", "local"]],
    ['const { Democracy } = require("@polis/democracy");\nnew Democracy(local());', ["local"]],
    ['import { local as here } from "jsr:@polis/democracy/witness";\nhere(); local();', ["local"]],
    ["// main.ts\nclass A { @Scheduled() run(context: FiringContext) {} }", ["Scheduled", "FiringContext"]],
    ["// main.ts\nuse({ fence }); export { local };", ["fence", "local"]],
    ["// main.ts\nfunction a(redis) {}\nredis();", ["redis"]],
    ['// main.ts\nimport postgres from "postgres";\npostgres((redis) => redis);', []],
    ['// main.ts\nconst { redis: client } = cron.schedule({ local: "fence" }); // runOnce', []],
  ];
  for (const [text, names] of cases) assertEquals(missingImports(text), names, text);
});
