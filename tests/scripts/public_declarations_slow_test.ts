// dnt needs JSR. It has TypeScript's compiler write the declarations, so these tests call that compiler themselves.
import { assertEquals, assertThrows } from "@std/assert";
import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import ts from "typescript";
import { ROOT } from "../../support/base/process.ts";
import { copyDeclarations } from "../../scripts/npm/declarations.ts";
import { TYPES } from "../../scripts/npm/manifest.ts";
import { keepPublicDeclarations } from "../../scripts/npm/public_declarations.ts";
import { temporaryFolder } from "../repository_copy.ts";

const config = JSON.parse(readFileSync(`${ROOT}/deno.json`, "utf8"));
const OPTIONS = { strict: true, lib: ["lib.esnext.d.ts", "lib.dom.d.ts"], module: ts.ModuleKind.NodeNext, types: [] };
const declarationOf = (folder, source) => `${folder}/${source.replace(/^\.\//, "").replace(/\.ts$/, ".d.ts")}`;

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

Deno.test("a declaration stays, with its comment and its overloads, only if an entry point needs it", () => {
  using folder = temporaryFolder();
  const kept = [
    "/** Opens. */\nexport declare function open(hidden: Size): Local;",
    "export declare function open(): void;",
    "interface Local {\n  readonly hidden: typeof LIMIT;\n}",
    "export declare const LIMIT = 1;",
  ].join("\n");
  const files = {
    mod: 'export { open, open as default } from "./open.js";',
    open: `import type { Socket } from "node:net";\nimport type { Unit, Count as Size } from "./size.js";\n${kept}
export declare function hidden(socket: Socket): Unit;`,
    size: "export type Count = number;\nexport type Unit = string;",
  };
  for (const [name, text] of Object.entries(files)) write(`${folder.cwd}/${name}.d.ts`, text);
  keepPublicDeclarations([`${folder.cwd}/mod.d.ts`]);
  assertEquals(
    Object.keys(files).map((name) => readFileSync(`${folder.cwd}/${name}.d.ts`, "utf8")),
    [files.mod, `import type { Count as Size } from "./size.js";\n${kept}`, "export type Count = number;"]
      .map((text) => `${text}\nexport {};\n`),
  );
});

Deno.test("a reference that cannot be followed by name fails the build", () => {
  using folder = temporaryFolder();
  const forms = [
    "export *",
    "export type * as b",
    "import type * as b",
    "import B",
    "import type B",
    "import B, { C }",
  ];
  for (const text of [...forms.map((form) => `${form} from "./b.js";`), 'export type A = import("./b.js").B;']) {
    write(`${folder.cwd}/mod.d.ts`, text);
    assertThrows(() => keepPublicDeclarations([`${folder.cwd}/mod.d.ts`]), Error, "import and export by name", text);
  }
});

Deno.test("the library's public declarations are complete without its internals and without Node's types", async () => {
  using folder = temporaryFolder();
  const sources = Object.values(config.exports);
  ts.createProgram(sources.map((source) => `${ROOT}/${source}`), {
    ...OPTIONS,
    noCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: ROOT,
    outDir: folder.cwd,
  }).emit(undefined, (path, text) => write(path, text.replaceAll(/(?<=from "\.[^"]*)\.ts"/g, '.js"')));
  keepPublicDeclarations(sources.map((source) => declarationOf(folder.cwd, source)));
  await copyDeclarations(folder.cwd, config, folder.cwd);
  const types = `${folder.cwd}/${TYPES}`;
  const program = ts.createProgram(sources.map((source) => declarationOf(types, source)), OPTIONS);
  const errors = ts.getPreEmitDiagnostics(program).map(({ file, messageText }) =>
    `${file.fileName}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`
  );
  assertEquals(errors, []);
  assertEquals(globSync("src/{host/{local_member,loop_client,http/*},wire/wire}.d.ts", { cwd: types }), []);
});
