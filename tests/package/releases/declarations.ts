/**
 * Compares the type declarations of two packages, member by member.
 *
 * The compiler's own assignability cannot do it: classes with private fields never match, it ignores the parameters of
 * methods, and it would refuse a new error code or drop reason. Those lists may grow.
 *
 * @module
 */

import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import ts from "typescript";
import { PACKAGE } from "../../support/harness/packages.ts";
import type { Project } from "./projects.ts";

/** Whether a program gets a value from the library, or gives it. */
type Flow = "gets" | "gives";

const REVERSE = { gets: "gives", gives: "gets" } as const;

/** The options of a strict Node project. */
function compilerOptions({ cwd }: Project): ts.CompilerOptions {
  return {
    strict: true,
    skipLibCheck: true,
    lib: ["lib.esnext.d.ts"],
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.NodeNext,
    types: ["node"],
    typeRoots: [`${cwd}/node_modules/@types`],
  };
}

/** Parsing the standard library and Node's types is most of a program's cost. */
const parsed = new Map<string, ts.SourceFile | undefined>();

/** Returns the program of these files, which must not change afterwards. */
export function programOf(project: Project, files: readonly string[]): ts.Program {
  const options = compilerOptions(project);
  const host = ts.createCompilerHost(options);
  const { getSourceFile } = host;
  host.getSourceFile = (path, ...rest) => {
    if (!parsed.has(path)) parsed.set(path, getSourceFile(path, ...rest));
    return parsed.get(path);
  };
  return ts.createProgram(files, options, host);
}

/** The package's entry points, as a program imports them. */
function entriesOf({ cwd }: Project): string[] {
  const { name, exports } = JSON.parse(Deno.readTextFileSync(`${cwd}/${PACKAGE}/package.json`));
  return Object.keys(exports).filter((entry) => entry !== "./package.json").map((entry) => name + entry.slice(1));
}

/** The declarations of several packages in one program. */
class Declarations {
  readonly checker: ts.TypeChecker;
  readonly program: ts.Program;
  readonly #options: ts.CompilerOptions;

  constructor(projects: readonly Project[]) {
    this.#options = compilerOptions(projects[0]!);
    const files = projects.flatMap((project) =>
      entriesOf(project).flatMap((entry) => this.#fileOf(project, entry) ?? [])
    );
    this.program = programOf(projects[0]!, files);
    this.checker = this.program.getTypeChecker();
  }

  #fileOf({ cwd }: Project, entry: string): string | undefined {
    const mode = ts.ModuleKind.ESNext;
    const file = ts.resolveModuleName(entry, `${cwd}/main.mts`, this.#options, ts.sys, undefined, undefined, mode)
      .resolvedModule?.resolvedFileName;
    // A project inside another would fall back on the outer package.
    return file?.startsWith(Deno.realPathSync(cwd)) ? file : undefined;
  }

  /** The exports of an entry point by name. Undefined if the package lacks the entry. */
  exportsOf(project: Project, entry: string): Map<string, ts.Symbol> | undefined {
    const file = this.program.getSourceFile(this.#fileOf(project, entry) ?? "");
    const module = file && this.checker.getSymbolAtLocation(file);
    const resolve = (each: ts.Symbol) => each.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(each) : each;
    return module && new Map(this.checker.getExportsOfModule(module).map((each) => [each.name, resolve(each)]));
  }
}

function isOwn(declared: { readonly declarations?: readonly ts.Declaration[] } | undefined): boolean {
  return declared?.declarations?.some((each) => each.getSourceFile().fileName.includes(PACKAGE)) === true;
}

/** Whether applications may use it. `@ignore` marks the constructors that only the library calls. */
function isPublic(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined) return true;
  const name = ts.getNameOfDeclaration(declaration);
  return !(name && ts.isPrivateIdentifier(name)) &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) &&
    !ts.getJSDocTags(declaration).some(({ tagName }) => tagName.text === "ignore");
}

function isOptional({ flags }: ts.Symbol): boolean {
  return (flags & ts.SymbolFlags.Optional) !== 0;
}

function membersOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

/** 0f30aa5 says not to call this constructor, but lacks its `@ignore`. The argument needs a class that is not exported. */
const INTERNAL_OWNER = "NamedElection(owner)";

/** Finds what a program written for the type `was` could not do with the type `is`. */
class Comparison {
  readonly #checker: ts.TypeChecker;
  /** The pairs that are being compared, or known to fit. */
  readonly #assumed = { gets: new Map<ts.Type, Set<ts.Type>>(), gives: new Map<ts.Type, Set<ts.Type>>() };

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  compare(was: ts.Type, is: ts.Type, wanted: Flow, path: string): string[] {
    if (path === INTERNAL_OWNER) return [];
    // Programs cannot write their own instances of the library's classes.
    const flow = was.isClass() ? "gets" : wanted;
    const assumed = this.#assumed[flow].get(was) ?? new Set();
    if (was === is || assumed.has(is)) return [];
    this.#assumed[flow].set(was, assumed.add(is));
    const breaks = this.#compareNew(was, is, flow, path);
    if (breaks.length > 0) assumed.delete(is);
    return breaks;
  }

  #compareNew(was: ts.Type, is: ts.Type, flow: Flow, path: string): string[] {
    const checker = this.#checker;
    const generic = ts.TypeFlags.Instantiable;
    if (was.flags & generic && is.flags & generic) return [];
    if (was.isUnion() || is.isUnion()) return this.#compareUnions(was, is, flow, path);
    const structured = ts.TypeFlags.Object | ts.TypeFlags.Intersection;
    if (was.flags & structured && is.flags & structured) {
      const isForeign = ({ symbol }: ts.Type) =>
        symbol?.declarations !== undefined && !isOwn(symbol) &&
        (symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class)) !== 0;
      if (!isForeign(was)) return this.#compareObjects(was, is, flow, path);
      // Each project has its own copy of other packages' types.
      if (was.symbol.name === is.symbol?.name) {
        const [before, now] = [was, is].map((each) => checker.getTypeArguments(each as ts.TypeReference));
        return before!.flatMap((each, index) => this.compare(each, now![index] ?? each, flow, `${path}<>`));
      }
    }
    const fits = flow === "gets"
      ? checker.isTypeAssignableTo(is, was) || was.flags & ts.TypeFlags.Void
      : checker.isTypeAssignableTo(was, is);
    return fits ? [] : [`${path} was ${checker.typeToString(was)}, and is ${checker.typeToString(is)}`];
  }

  #compareUnions(was: ts.Type, is: ts.Type, flow: Flow, path: string): string[] {
    const checker = this.#checker;
    const lost = membersOf(was).flatMap((member) =>
      fewest(membersOf(is).map((each) => this.compare(member, each, flow, path)))
    );
    if (flow === "gives") return lost;
    // A list of names or of tagged objects may grow. A new kind of value, such as `undefined`, breaks its readers.
    const kindOf = (type: ts.Type) =>
      type.flags & ts.TypeFlags.StructuredType
        ? "an object"
        : checker.typeToString(checker.getBaseTypeOfLiteralType(type));
    const kinds = membersOf(was).map(kindOf);
    const added = was.flags & (ts.TypeFlags.Unknown | ts.TypeFlags.Any)
      ? []
      : membersOf(is).map(kindOf).filter((kind) => !kinds.includes(kind));
    return [...lost, ...added.map((kind) => `${path} may now be ${kind}`)];
  }

  #compareObjects(was: ts.Type, is: ts.Type, flow: Flow, path: string): string[] {
    const checker = this.#checker;
    const propertiesOf = (type: ts.Type) =>
      new Map(
        checker.getPropertiesOfType(type).filter((each) => isPublic(each.valueDeclaration))
          // The name of a symbol key ends with a serial number.
          .map((each) => [each.name.replace(/@\d+$/u, ""), each]),
      );
    const [before, now] = [propertiesOf(was), propertiesOf(is)];
    const breaks = [...before].flatMap(([name, property]) => {
      const other = now.get(name);
      if (other === undefined) return [`${path}.${name} is gone`];
      if (property.declarations !== undefined && !isOwn(property)) return [];
      return this.compare(checker.getTypeOfSymbol(property), checker.getTypeOfSymbol(other), flow, `${path}.${name}`);
    });
    if (flow === "gives") {
      const required = [...now].filter(([name, each]) => !before.has(name) && !isOptional(each));
      breaks.push(...required.map(([name]) => `${path}.${name} is now required`));
    }
    const [values, newValues] = [was.getStringIndexType(), is.getStringIndexType()];
    if (values) breaks.push(...newValues ? this.compare(values, newValues, flow, `${path}[]`) : [`${path}[] is gone`]);
    for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
      for (const signature of checker.getSignaturesOfType(was, kind).filter((each) => isPublic(each.declaration))) {
        const results = checker.getSignaturesOfType(is, kind).map((each) =>
          this.#compareCalls(signature, each, flow, path)
        );
        breaks.push(...results.length === 0 ? [`${path} cannot be called`] : fewest(results));
      }
    }
    return breaks;
  }

  #compareCalls(was: ts.Signature, is: ts.Signature, flow: Flow, path: string): string[] {
    const needed = ({ parameters }: ts.Signature) =>
      parameters.map(({ valueDeclaration }) => valueDeclaration as ts.ParameterDeclaration)
        .filter((each) => !each.questionToken && !each.dotDotDotToken).length;
    const offered = ({ parameters }: ts.Signature) => parameters.length;
    if (flow === "gets" && needed(is) > needed(was)) return [`${path}() needs more arguments`];
    if (offered(is) < offered(was)) return [`${path}() has fewer parameters`];
    return [
      ...was.parameters.flatMap(({ name }, index) => {
        const [before, now] = [was, is].map((each) => each.getTypeParameterAtPosition(index));
        return this.compare(before!, now!, REVERSE[flow], `${path}(${name})`);
      }),
      ...this.compare(was.getReturnType(), is.getReturnType(), flow, `${path}()`),
    ];
  }
}

function fewest(results: readonly string[][]): string[] {
  return results.reduce((best, each) => each.length < best.length ? each : best);
}

/** Returns each change in today's declarations that could stop a program for the release from compiling. */
export function typeBreaks(release: Project, today: Project): string[] {
  const declarations = new Declarations([today, release]);
  const { checker } = declarations;
  const comparison = new Comparison(checker);
  const meanings = [
    [ts.SymbolFlags.Value, (symbol: ts.Symbol) => checker.getTypeOfSymbol(symbol)],
    [ts.SymbolFlags.Type, (symbol: ts.Symbol) => checker.getDeclaredTypeOfSymbol(symbol)],
  ] as const;
  const breaks = entriesOf(release).flatMap((entry) => {
    const now = declarations.exportsOf(today, entry);
    if (now === undefined) return [`${entry} is gone`];
    return [...declarations.exportsOf(release, entry)!].flatMap(([name, was]) =>
      meanings.filter(([flags]) => was.flags & flags).flatMap(([flags, typeOf]) => {
        const is = now.get(name);
        if (is === undefined || !(is.flags & flags)) return [`${name} is gone from ${entry}`];
        return comparison.compare(typeOf(was), typeOf(is), name.endsWith("Options") ? "gives" : "gets", name);
      })
    );
  });
  return [...new Set(breaks)];
}

/** Returns the texts of a package's declarations by path, without their documentation. */
export function declarationsOf(project: Project): Record<string, string> {
  const root = Deno.realPathSync(`${project.cwd}/${PACKAGE}`);
  const { name, type, exports } = JSON.parse(Deno.readTextFileSync(`${root}/package.json`));
  const texts: Record<string, string> = { "package.json": JSON.stringify({ name, type, exports }) };
  const nested = ts.sys.readFile(`${root}/types/package.json`);
  if (nested !== undefined) texts["types/package.json"] = nested;
  for (const { fileName, text } of new Declarations([project]).program.getSourceFiles()) {
    if (!fileName.startsWith(root)) continue;
    texts[fileName.slice(root.length + 1)] = text
      .replaceAll(/\/\*\*[^]*?\*\/\s*/gu, (comment) => comment.includes("@ignore") ? "/** @ignore */ " : "");
  }
  return texts;
}

/** Returns a project whose package has these texts. */
export function projectOf(cwd: string, texts: Readonly<Record<string, string>>): Project {
  for (const [path, text] of Object.entries(texts)) {
    mkdirSync(dirname(`${cwd}/${PACKAGE}/${path}`), { recursive: true });
    Deno.writeTextFileSync(`${cwd}/${PACKAGE}/${path}`, text);
  }
  return { cwd };
}

/** Returns the names that a consumer must use: all exports, the members of classes, the options and the events. */
export function publicNames(project: Project): string[] {
  const declarations = new Declarations([project]);
  const { checker } = declarations;
  const names = entriesOf(project).flatMap((entry) => [...declarations.exportsOf(project, entry) ?? []])
    .flatMap(([name, symbol]) => {
      const hasMembers = symbol.flags & ts.SymbolFlags.Class || /(?:Options|Events)$/u.test(name);
      const members = hasMembers ? checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol)) : [];
      const open = members.filter((each) =>
        isOwn(each) && isPublic(each.valueDeclaration) &&
        !(each.valueDeclaration && ts.getCombinedModifierFlags(each.valueDeclaration) & ts.ModifierFlags.Protected)
      );
      return [name, ...open.map((each) => each.name.replace(/^__@|@\d+$/gu, ""))];
    });
  return [...new Set(names)];
}
