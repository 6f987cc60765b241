/**
 * Lists the names that the package's declarations offer.
 *
 * @module
 */

import ts from "typescript";
import { PACKAGE } from "../../../support/harness/packages.ts";
import type { Project } from "../releases/projects.ts";
import { programOf } from "./compile.ts";

/** Whether the package declares the member for applications. `@ignore` marks what only the library calls. */
function isPublic({ declarations, valueDeclaration: declaration }: ts.Symbol): boolean {
  if (!declarations?.some((each) => each.getSourceFile().fileName.includes(PACKAGE))) return false;
  if (declaration === undefined) return true;
  const name = ts.getNameOfDeclaration(declaration);
  return !(name && ts.isPrivateIdentifier(name)) &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) &&
    !ts.getJSDocTags(declaration).some(({ tagName }) => tagName.text === "ignore");
}

/** Returns all exports, the members of classes, the options and the events. */
export function publicNames(project: Project): string[] {
  const { name, exports } = JSON.parse(Deno.readTextFileSync(`${project.cwd}/${PACKAGE}/package.json`));
  const entries = Object.keys(exports).filter((entry) => entry !== "./package.json");
  const imports = entries.map((entry, index) => `import * as entry${index} from "${name}${entry.slice(1)}";`);
  Deno.writeTextFileSync(`${project.cwd}/entries.mts`, imports.join("\n"));
  const program = programOf(project, ["entries.mts"]);
  const checker = program.getTypeChecker();
  const names = program.getSourceFile(`${project.cwd}/entries.mts`).statements
    .flatMap(({ moduleSpecifier }) => checker.getSymbolAtLocation(moduleSpecifier) ?? [])
    .flatMap((module) => checker.getExportsOfModule(module))
    .flatMap((exported) => {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const hasMembers = symbol.flags & ts.SymbolFlags.Class || /(?:Options|Events)$/u.test(exported.name);
      const members = hasMembers ? checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol)) : [];
      return [exported.name, ...members.filter(isPublic).map((each) => each.name.replace(/^__@|@\d+$/gu, ""))];
    });
  return [...new Set(names)];
}
