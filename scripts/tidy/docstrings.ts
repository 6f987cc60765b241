/**
 * Public functions document each parameter with `@param`, and their errors with `@throws`.
 *
 * @module
 */

import ts from "typescript";
import type { SourceText } from "./facts.ts";
import { isPublished } from "./layers.ts";
import { programOf } from "./program.ts";
import type { Finding } from "./rules.ts";

function isHidden(node: ts.Declaration): boolean {
  return ts.getNameOfDeclaration(node)?.kind === ts.SyntaxKind.PrivateIdentifier ||
    (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0 ||
    ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal");
}

function functionsOf(symbol: ts.Symbol | undefined): ts.SignatureDeclaration[] {
  return (symbol?.declarations ?? [])
    .map((node): ts.Node | undefined => ts.isVariableDeclaration(node) ? node.initializer : node)
    .filter(ts.isFunctionLike);
}

/** An exported symbol with its constructor and its static, own and inherited members. */
function withMembers(checker: ts.TypeChecker, exported: ts.Symbol): ts.Symbol[] {
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  if (!(symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface))) return [symbol];
  const inherited = checker.getDeclaredTypeOfSymbol(symbol).getProperties();
  return [...symbol.members?.values() ?? [], ...symbol.exports?.values() ?? [], ...inherited];
}

function bodyOf(node: ts.SignatureDeclaration): ts.Node | undefined {
  return "body" in node ? node.body : undefined;
}

/** Whether an error can escape from this code. Follows calls within the file: errors from further away are often unreachable. */
function mayThrow(checker: ts.TypeChecker, node: ts.Node | undefined, seen = new Set<ts.Node>()): boolean {
  if (node === undefined || seen.has(node) || ts.isFunctionLike(node)) return false;
  seen.add(node);
  const throws = (child: ts.Node | undefined): boolean => mayThrow(checker, child, seen);
  if (ts.isThrowStatement(node)) return true;
  if (ts.isTryStatement(node) && node.catchClause) return throws(node.catchClause) || throws(node.finallyBlock);
  if (ts.isCallOrNewExpression(node)) {
    if (node.expression.getText() === "Promise.reject") return true;
    const symbol = checker.getSymbolAtLocation(node.expression);
    const callees = functionsOf(symbol?.members?.get(ts.InternalSymbolName.Constructor) ?? symbol);
    if (callees.some((callee) => callee.getSourceFile() === node.getSourceFile() && throws(bodyOf(callee)))) {
      return true;
    }
  }
  return ts.forEachChild(node, throws) ?? false;
}

function findingsOf(node: ts.SignatureDeclaration, throws: boolean): Finding[] {
  const tags = ts.getJSDocTags(node);
  const described = tags.filter(ts.isJSDocParameterTag).filter((tag) => tag.comment && ts.isIdentifier(tag.name))
    .map(({ name }) => name.getText());
  const names = node.parameters.map(({ name }) => name).filter((name) => name.getText() !== "this");
  // A destructured parameter has no name, so the tag in its position counts.
  const missing = names.flatMap((name, index) => {
    if (ts.isIdentifier(name)) return described.includes(name.text) ? [] : [`@param ${name.text}`];
    return index < described.length ? [] : [`@param for parameter ${index + 1}`];
  });
  if (throws && !tags.some(ts.isJSDocThrowsTag)) missing.push("@throws");
  if (missing.length === 0) return [];
  const file = node.getSourceFile();
  return [{
    path: file.fileName.slice(1),
    line: file.getLineAndCharacterOfPosition(node.getStart()).line + 1,
    rule: "docstring",
    message: `${ts.getNameOfDeclaration(node)?.getText() ?? "constructor"} needs ${missing.join(", ")}`,
    fatal: true,
  }];
}

/** Checks the functions, constructors and methods that the entry points, such as `./mod.ts`, export. */
export function missingTags(files: readonly SourceText[], entries: readonly string[]): Finding[] {
  const program = programOf(files.filter(({ path }) => isPublished(path)));
  const checker = program.getTypeChecker();
  const symbols = entries.flatMap((entry) => {
    const file = program.getSourceFile(entry);
    if (file === undefined) throw new Error(`Cannot check docstrings: the entry point ${entry} does not exist`);
    const module = checker.getSymbolAtLocation(file);
    return module === undefined ? [] : checker.getExportsOfModule(module).flatMap((each) => withMembers(checker, each));
  });
  const signatures = new Map<ts.SignatureDeclaration, boolean>();
  for (const symbol of symbols) {
    const all = functionsOf(symbol).filter((node) => !node.getSourceFile().isDeclarationFile && !isHidden(node));
    const throws = all.some((node) => mayThrow(checker, bodyOf(node)));
    // Users see the overloads of a function, not its implementation.
    const overloads = all.filter((node) => bodyOf(node) === undefined);
    for (const node of overloads.length > 0 ? overloads : all) signatures.set(node, throws);
  }
  return [...signatures].flatMap(([node, throws]) => findingsOf(node, throws));
}
