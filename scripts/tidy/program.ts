/**
 * A TypeScript program, for the rules that need types.
 *
 * @module
 */

import ts from "typescript";
import type { SourceText } from "./facts.ts";

/** TypeScript's own declarations, parsed once. Without them, the items of a collection have no type. */
const libraries = new Map<string, ts.SourceFile | undefined>();

/** Builds a program from these files alone. Each is named by its path with a leading slash. */
export function programOf(files: readonly SourceText[]): ts.Program {
  const texts = new Map(files.map(({ path, text }) => [`/${path}`, text]));
  const options: ts.CompilerOptions = {
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    allowImportingTsExtensions: true,
    noEmit: true,
    lib: ["lib.esnext.d.ts"],
    types: [],
    strict: true,
  };
  const disk = ts.createCompilerHost(options);
  return ts.createProgram([...texts.keys()], options, {
    ...disk,
    fileExists: (path) => texts.has(path),
    directoryExists: undefined,
    getCurrentDirectory: () => "/",
    getSourceFile: (path, version) => {
      const text = texts.get(path);
      if (text !== undefined) return ts.createSourceFile(path, text, version, true);
      if (!libraries.has(path)) libraries.set(path, disk.getSourceFile(path, version));
      return libraries.get(path);
    },
  });
}
