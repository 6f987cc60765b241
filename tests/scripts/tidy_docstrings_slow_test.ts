import { assertEquals } from "@std/assert";
import { missingTags } from "../../scripts/tidy/docstrings.ts";

/** The findings for a module whose only public export is `A`. */
function findings(text: string): string[] {
  const files = [{ path: "mod.ts", text: 'export { A, A as default } from "./src/a.ts";' }, { path: "src/a.ts", text }];
  return missingTags(files, ["./mod.ts"]).map(({ message }) => message);
}

const CASES: readonly (readonly [title: string, source: string, ...expected: string[]])[] = [
  ["each parameter needs a tag", "/** @param x X. */ export function A(x, y) {}", "A needs @param y"],
  ["an empty tag does not count", "/** @param x */ export function A(x) {}", "A needs @param x"],
  ["arrow functions are checked", "/** @param x X. */ export const A = (x, y) => {};", "A needs @param y"],
  [
    "destructured parameters count by position",
    "/** @param o O. */ export function A({ x }, { y }) {}",
    "A needs @param for parameter 2",
  ],
  ["internal functions are exempt", "export function A() {} export function b(x) { throw x; }"],
  ["interface methods are checked", "export interface A { m(x): void }", "m needs @param x"],
  [
    "constructors and static and inherited methods are checked",
    "class B { m(z) {} } export class A extends B { constructor(x) {} static s(y) {} }",
    "constructor needs @param x",
    "s needs @param y",
    "m needs @param z",
  ],
  [
    "hidden and built-in members are exempt",
    "export class A extends Map { #a(x) {} private b(x) {}\n/** @internal */ c(x) {} }",
  ],
  ["a throw needs a tag", "export function A() { if (1) throw 1; }", "A needs @throws"],
  ["a documented throw passes", "/** @throws {Error} Always. */ export function A() { throw 1; }"],
  ["a rejection needs a tag", "export const A = () => Promise.reject(1);", "A needs @throws"],
  [
    "a helper's throw needs a tag",
    "export class A { m() { this.#h(); } #h() { this.#h(); throw 1; } }",
    "m needs @throws",
  ],
  [
    "caught errors and callbacks are exempt",
    "export function A() { try { throw 1; } catch {} return () => { throw 1; }; }",
  ],
  [
    "a factory throws what its constructor throws",
    "class B { constructor() { throw 1; } } export const A = () => new B();",
    "A needs @throws",
  ],
  ["a rethrow needs a tag", "export function A() { try {} catch (e) { throw e; } }", "A needs @throws"],
  [
    "overloads stand for their implementation",
    "/** @param x X. */ export function A(x);\nexport function A(y) { throw y; }",
    "A needs @throws",
  ],
];

for (const [title, source, ...expected] of CASES) {
  Deno.test(`tidy, docstrings: ${title}`, () => assertEquals(findings(source), expected, source));
}
