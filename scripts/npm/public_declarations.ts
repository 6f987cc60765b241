/**
 * Cuts dnt's declarations down to the public API. dnt declares every export of every module, and those would pull most
 * of the library's internals into the package, with Node's types. `deno pack` leaves them out by itself.
 *
 * @module
 */

import { posix } from "node:path";
import ts from "typescript";

/** A statement that declares a name, or one name in a list of imports or exports. */
type Entry = ts.Statement | ts.ImportSpecifier | ts.ExportSpecifier;

function listOf(statement: ts.Node): ts.NodeArray<ts.ImportSpecifier | ts.ExportSpecifier> | undefined {
  const names = ts.isImportDeclaration(statement)
    ? statement.importClause?.namedBindings
    : ts.isExportDeclaration(statement) && statement.exportClause;
  return names && "elements" in names ? names.elements : undefined;
}

function nameOf(entry: Entry): string | undefined {
  const declaration = ts.isVariableStatement(entry) ? entry.declarationList.declarations[0] : entry;
  return ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText();
}

/** Matches the forms that name nothing to follow: `export *`, `import * as`, a default import, and `import("./…")`. */
const UNFOLLOWED = /^(?:export (?:type )?\*|import (?!(?:type )?\{|"))[^;]*"\.|^(?![ \t]*\/?\*).*\bimport\("\./m;

/** The declarations of one module, and which of them the public API needs. */
class Module {
  readonly source: ts.SourceFile;
  readonly entries: readonly Entry[];
  readonly needed = new Set<Entry>();

  constructor(path: string) {
    this.source = ts.createSourceFile(path, Deno.readTextFileSync(path), ts.ScriptTarget.Latest, true);
    const [form] = UNFOLLOWED.exec(this.source.text) ?? [];
    if (form !== undefined) throw new Error(`Cannot cut ${path} down: import and export by name, not as in ${form}`);
    this.entries = this.source.statements.flatMap<Entry>((statement) => listOf(statement) ?? statement);
  }

  /** Returns the text of what is needed, with its comments. */
  text(): string {
    const kept = this.source.statements.map((statement) => {
      const list = listOf(statement);
      if (list === undefined) return this.needed.has(statement) ? statement.getFullText() : "";
      const names = list.filter((each) => this.needed.has(each)).map((each) => each.getFullText());
      const { text } = this.source;
      return names.length === 0
        ? ""
        : text.slice(statement.pos, list.pos) + names.join() + text.slice(list.end, statement.end);
    });
    // Without this line, a declaration file exports all that it declares.
    return `${kept.join("").trim()}\nexport {};\n`;
  }
}

/**
 * Rewrites the `.d.ts` files that these entry points need, so that they declare and import nothing else. Throws if one
 * of them refers to another module without naming what it takes.
 */
export function keepPublicDeclarations(entryPoints: readonly string[]): void {
  const modules = new Map<string, Module>();
  const moduleAt = (path: string): Module => modules.getOrInsertComputed(path, () => new Module(path));
  const needName = (module: Module, name: string): void => {
    for (const entry of module.entries) if (nameOf(entry) === name) need(module, entry);
  };
  const needNamesIn = (module: Module, node: ts.Node): void => {
    if (ts.isIdentifier(node) && !isLabel(node)) needName(module, node.text);
    ts.forEachChild(node, (child) => needNamesIn(module, child));
  };
  const need = (module: Module, entry: Entry): void => {
    if (module.needed.has(entry)) return;
    module.needed.add(entry);
    if (!ts.isImportOrExportSpecifier(entry)) return needNamesIn(module, entry);
    const from = ts.findAncestor(entry, ts.isStatement) as ts.ImportDeclaration | ts.ExportDeclaration;
    const specifier = (from.moduleSpecifier as ts.StringLiteral | undefined)?.text;
    const name = (entry.propertyName ?? entry.name).text;
    if (specifier === undefined) return needName(module, name);
    if (!specifier.startsWith(".")) return;
    needName(moduleAt(posix.join(posix.dirname(module.source.fileName), specifier.replace(/\.js$/, ".d.ts"))), name);
  };
  for (const module of entryPoints.map(moduleAt)) for (const entry of module.entries) need(module, entry);
  for (const [path, module] of modules) Deno.writeTextFileSync(path, module.text());
}

/** Whether the identifier names a property, a parameter or the like, and so refers to nothing at the top of its module. */
function isLabel(identifier: ts.Identifier): boolean {
  return "name" in identifier.parent && identifier.parent.name === identifier;
}
