/**
 * Checks that each part of the core writes only its own state. A part may read another's state but must change it
 * through that part's functions. So no policy can grant a vote, and the voter set has one writer.
 *
 * Types already refuse a plain write to the kernel. They miss `Object.assign`, and an alias under a writable type.
 *
 * @module
 */

import ts from "typescript";
import type { SourceText } from "./facts.ts";
import { programOf } from "./program.ts";

/** A write to another part's state. */
export interface Trespass {
  readonly path: string;
  readonly line: number;
  readonly message: string;
}

const PARTS = ["witness", "membership", "election", "lease", "voters"] as const;
type Part = typeof PARTS[number];

/** Built-in methods that change their collection. */
const MUTATORS = [
  "add",
  "set",
  "delete",
  "clear",
  "push",
  "pop",
  "shift",
  "unshift",
  "splice",
  "sort",
  "reverse",
  "fill",
  "copyWithin",
];
/** Built-in methods that return their collection's own items. */
const ACCESSORS = ["get", "at", "find", "findLast", "values", "entries", "subarray"];
/** Built-in functions that change their first argument. */
const WRITERS = /^(Object|Reflect)\.(assign|set|defineProperty|defineProperties|deleteProperty|setPrototypeOf)$/;
/** The types in the kernel that all parts may write. */
const SHARED = ["MessagePool", "PendingPings", "Random", "WithRecordStatus"];

function partOf(node: ts.Node | undefined): Part | undefined {
  const path = node?.getSourceFile().fileName;
  return path === "/src/core/context.ts" ? "lease" : PARTS.find((part) => path?.startsWith(`/src/core/${part}/`));
}

/** The part that owns an object: the one that declares its type, or else the one that holds it. */
function ownerOf(checker: ts.TypeChecker, node: ts.Node): Part | undefined {
  // A mapped type, such as a view, keeps only the declarations of its properties.
  const declaration = checker.getTypeAtLocation(node).getNonNullableType().getProperties()[0]?.declarations?.[0]
    ?.parent;
  if (SHARED.includes(ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText() ?? "")) return undefined;
  return partOf(declaration) ?? holderOf(checker, node);
}

/** Returns the part whose state an expression or variable refers to. Follows aliases, destructuring and loops. */
function holderOf(checker: ts.TypeChecker, node: ts.Node): Part | undefined {
  if (ts.isPropertyAccessExpression(node)) {
    return partOf(checker.getSymbolAtLocation(node.name)?.declarations?.[0]) ?? ownerOf(checker, node.expression);
  }
  if (ts.isBindingElement(node)) return node.dotDotDotToken ? undefined : ownerOf(checker, node.parent.parent);
  const owners = originsOf(checker, node).flatMap((origin) => ownerOf(checker, origin) ?? []);
  return owners.find((owner) => owner !== partOf(node)) ?? owners[0];
}

/** The expressions or declarations that a value comes from without being copied. */
function originsOf(checker: ts.TypeChecker, node: ts.Node): ts.Node[] {
  if (
    ts.isNonNullExpression(node) || ts.isParenthesizedExpression(node) || ts.isAsExpression(node) ||
    ts.isElementAccessExpression(node)
  ) return [node.expression];
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
  if (ts.isBinaryExpression(node)) return [node.left, node.right];
  if (ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression)) {
    return ACCESSORS.includes(node.expression.name.text) ? [node.expression.expression] : [];
  }
  if (ts.isVariableDeclaration(node)) {
    const statement = node.parent.parent;
    return ts.isForOfStatement(statement) ? [statement.expression] : node.initializer ? [node.initializer] : [];
  }
  if (!ts.isIdentifier(node)) return [];
  const symbol = checker.getShorthandAssignmentValueSymbol(node.parent) ?? checker.getSymbolAtLocation(node);
  return symbol?.valueDeclaration ? [symbol.valueDeclaration] : [];
}

/** The properties and elements on the left of an assignment, which may destructure. */
function targetsIn(node: ts.Node): ts.Node[] {
  if (ts.isArrayLiteralExpression(node)) return node.elements.flatMap(targetsIn);
  if (ts.isObjectLiteralExpression(node)) return node.properties.flatMap(targetsIn);
  if (ts.isPropertyAssignment(node)) return targetsIn(node.initializer);
  if (
    ts.isSpreadElement(node) || ts.isSpreadAssignment(node) || ts.isNonNullExpression(node) ||
    ts.isParenthesizedExpression(node)
  ) return targetsIn(node.expression);
  return ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node) ? [node] : [];
}

/** The properties and elements that a node assigns to or deletes. */
function assignedBy(node: ts.Node): ts.Node[] {
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken;
    return kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment ? targetsIn(node.left) : [];
  }
  if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) {
    const { operator, operand } = node;
    const counts = operator === ts.SyntaxKind.PlusPlusToken || operator === ts.SyntaxKind.MinusMinusToken;
    return counts ? targetsIn(operand) : [];
  }
  return ts.isDeleteExpression(node) ? targetsIn(node.expression) : [];
}

/** The object that a call changes. A method of the core changes its object if its body writes anything. */
function changedBy(checker: ts.TypeChecker, node: ts.Node, callers: readonly ts.Node[] = []): ts.Node | undefined {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  if (WRITERS.test(node.expression.getText())) return node.arguments[0];
  const { name, expression: object } = node.expression;
  const method = checker.getSymbolAtLocation(name)?.valueDeclaration;
  // The type of a view says what may be pushed.
  if (method?.getSourceFile().fileName === "/src/core/util/access.ts") return undefined;
  if (MUTATORS.includes(name.text)) return object;
  if (method === undefined || !ts.isMethodDeclaration(method) || callers.includes(method)) return undefined;
  const writes = (part: ts.Node): boolean =>
    assignedBy(part).length > 0 || changedBy(checker, part, [...callers, method]) !== undefined ||
    ts.forEachChild(part, writes) === true;
  return writes(method) ? object : undefined;
}

/** Whether a value is passed, returned or stored under a writable type that no longer shows its owner. */
function escapes(checker: ts.TypeChecker, node: ts.Expression, owner: Part): boolean {
  const { parent } = node;
  if (ts.isVariableDeclaration(parent)) return false;
  if (ts.isCallExpression(parent) && partOf(checker.getResolvedSignature(parent)?.declaration) === owner) return false;
  const type = checker.getContextualType(node)?.getNonNullableType();
  // The members of a mapped type have no declaration.
  if (type?.aliasSymbol?.name === "Mutable" && (owner === "lease" || owner === "voters")) return true;
  return type !== undefined && type.getProperties().some(({ name, valueDeclaration: member }) => {
    if (member === undefined || partOf(member) === owner) return false;
    if (!ts.isPropertySignature(member)) return MUTATORS.includes(name);
    return (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Readonly) === 0;
  });
}

/** Describes how a node changes or exposes another part's state. */
function* offencesOf(checker: ts.TypeChecker, node: ts.Node): Generator<string> {
  const isForeign = (owner: Part | undefined): owner is Part => owner !== undefined && owner !== partOf(node);
  const changed = changedBy(checker, node);
  for (const target of changed === undefined ? assignedBy(node) : [changed]) {
    const owner = target === changed ? ownerOf(checker, target) : holderOf(checker, target);
    if (isForeign(owner)) yield `writes ${target.getText()}, which only src/core/${owner} may write`;
  }
  if (!ts.isExpression(node) || checker.getContextualType(node) === undefined) return;
  const owner = ownerOf(checker, node);
  if (isForeign(owner) && escapes(checker, node, owner)) {
    yield `passes on ${node.getText()} as writable, which only src/core/${owner} may write: use a readonly type`;
  }
}

/** Finds code outside a part that writes the part's state or passes it on as writable. */
export function trespasses(files: readonly SourceText[]): Trespass[] {
  const core = files.filter(({ path }) => path.startsWith("src/core/") || path === "src/base/limits.ts");
  const program = programOf(core);
  const checker = program.getTypeChecker();
  const found: Trespass[] = [];
  for (const { path } of core) {
    const file = program.getSourceFile(`/${path}`);
    if (file === undefined) continue;
    const visit = (node: ts.Node): void => {
      const [message] = offencesOf(checker, node);
      if (message === undefined) return ts.forEachChild(node, visit);
      found.push({ path, line: file.getLineAndCharacterOfPosition(node.getStart(file)).line + 1, message });
    };
    visit(file);
  }
  return found;
}
