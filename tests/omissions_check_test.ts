/**
 * Tests that an addition made in one place but forgotten in another fails to compile. Each addition is a separate
 * module augmentation of the unmodified library. One compiler run checks them all.
 */

import { assert, assertEquals } from "@std/assert";
import ts from "typescript";
import { ROOT } from "../support/base/process.ts";

/**
 * An addition to the interface or constant `to` in `file`. `wanted` lists the files in which the compiler must report it as
 * missing.
 */
interface Addition {
  readonly file: string;
  readonly to: string;
  readonly wanted: readonly string[];
}

const MESSAGE = "src/core/message/message.ts";
const BLANK = "src/core/message/blank.ts";

const ADDITIONS: readonly Addition[] = [
  {
    file: "src/host/events/events.ts",
    to: "LifecycleEvents",
    wanted: [
      "src/cli/output/report.ts",
      "src/host/events/events.ts",
      "src/sidecar/sidecar.ts",
      "src/ui/member_page.ts",
    ],
  },
  { file: "src/base/message_name.ts", to: "EVENT_NAMES", wanted: ["src/worker/announcer.ts"] },
  { file: "src/options/options.ts", to: "Options", wanted: ["src/cli/settings/settings.ts", "src/options/options.ts"] },
  { file: "src/ipc/settings.ts", to: "Settings", wanted: ["src/options/options.ts"] },
];

/** Ways to use a flag that its command does not have: a file, a text in it, and what is put after that text. */
const STRAY_FLAGS = [
  ["src/cli/settings/settings.ts", "export type Indirect =", ' | "stray"'],
  ["src/cli/settings/headings.ts", '"Output:": [', '"stray", '],
  ["src/cli/commands/ui.ts", "const actions = ", "values.stray ?? "],
  // Other commands have these settings.
  ["src/cli/commands/manifest_validation.ts", "const usual = ", "values.patience ?? "],
  ["src/cli/commands/join.ts", "const http = ", "values.grace ?? "],
  ["src/cli/program.ts", "const { http, json", ", grace"],
  ["src/cli/jobs/operate.ts", "const asJson = ", "request.values.grace ?? "],
].map(([file, after, text]) => ({ file, after, text, name: /stray|patience|grace/u.exec(text)[0] }));

/** A compiler error. */
interface Complaint {
  readonly file: string;
  readonly text: string;
}

const messageSource = await Deno.readTextFile(`${ROOT}/${MESSAGE}`);
/** Every message and every part of one. They come from the source, so a new one is covered at once. */
const MESSAGE_PARTS = [...messageSource.matchAll(/^export interface (\w+)/gm)].map(([, name]) => name!);
const WHOLE_MESSAGES: readonly string[] = /^export type Message =([^;]+);/m.exec(messageSource)![1]!.match(/\w+/g)!;
const POOLED = ["Status", "Ping", "Ack", "Request", "Answer", "Gossip", "LeaderHint"];

type Duty = "filled" | "pooled" | "measured" | "written" | "read";

/** Returns the operations that must handle each field of a part. */
function dutiesOf(part: string): Duty[] {
  const duties: Duty[] = ["filled", "written", "read"];
  if (POOLED.includes(part)) duties.push("pooled");
  // The head of any other message fits into the room of a ping's: see tests/wire/size_test.ts.
  if (POOLED.includes(part) || !WHOLE_MESSAGES.includes(part)) duties.push("measured");
  return duties;
}

/** Returns the missing operation that a compiler error reports. */
function dutyIn({ file, text }: Complaint): Duty | undefined {
  if (text.includes("Sizes<")) return "measured";
  if (file.startsWith("src/wire/")) return text.includes("Steps<") ? "written" : "read";
  if (file === BLANK) return "pooled";
  return file.startsWith("src/core/") ? "filled" : undefined;
}

const ENTRIES = ["mod.ts", "src/worker/entry.ts", "src/cli/mod.ts", "src/sidecar/mod.ts", "src/ui/mod.ts"];

/** The name of the member that is added to an interface. No such name contains another. */
function plantIn(name: string): string {
  return `planted_${name}_member`;
}

/**
 * Returns the compiler's diagnostics and their files.
 *
 * Calls TypeScript directly, because Deno would cache the errors and report them for the unmodified library. Unresolved
 * imports, such as packages, are untyped and do not matter here.
 */
function complaints(): Complaint[] {
  // TypeScript uses forward slashes on every platform.
  const root = ROOT.replaceAll("\\", "/");
  const planted = `${root}/tests/plants.ts`;
  const plants = [...ADDITIONS, ...MESSAGE_PARTS.map((to) => ({ file: MESSAGE, to }))].map(({ file, to }) =>
    `declare module "../${file}" { interface ${to} { ${plantIn(to)}: "planted" } }`
  );
  const options: ts.CompilerOptions = {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    types: [],
    noErrorTruncation: true,
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    lib: ["lib.esnext.d.ts", "lib.dom.d.ts"],
  };
  const host = ts.createCompilerHost(options);
  const { fileExists, readFile, getSourceFile } = host;
  const text = `${plants.join("\n")}\nexport {};\n`;
  host.fileExists = (name) => name === planted || fileExists(name);
  // A declaration elsewhere can extend an interface, but not a constant.
  const extended = (source?: string) => source?.replace("const EVENT_NAMES = {", `$& ${plantIn("EVENT_NAMES")}: true,`);
  const withFlag = (name: string, source?: string) => {
    const flag = STRAY_FLAGS.find(({ file }) => name === `${root}/${file}`);
    return flag ? source.replace(flag.after, `$&${flag.text}`) : source;
  };
  host.readFile = (name) => name === planted ? text : withFlag(name, extended(readFile(name)));
  host.getSourceFile = (name, version, ...others) =>
    name === planted ? ts.createSourceFile(name, text, version) : getSourceFile(name, version, ...others);
  const program = ts.createProgram([...ENTRIES.map((entry) => `${root}/${entry}`), planted], options, host);
  return program.getSemanticDiagnostics().flatMap(({ file, messageText }) =>
    file === undefined
      ? []
      : [{ file: file.fileName.slice(ROOT.length + 1), text: ts.flattenDiagnosticMessageText(messageText, "\n") }]
  );
}

Deno.test("an incomplete addition does not compile", async (t) => {
  const found = complaints();
  for (const { file, to, wanted } of ADDITIONS) {
    await t.step(`to ${to} of ${file}`, () => {
      const asked = new Set(found.filter(({ text }) => text.includes(plantIn(to))).map((each) => each.file));
      assertEquals(
        wanted.filter((each) => !asked.has(each)),
        [],
        `the compiler asks for a new member of ${to} in ${[...asked].join(", ") || "no file"}; also wanted`,
      );
    });
  }
  for (const { file, name } of STRAY_FLAGS) {
    await t.step(`${file} uses a flag that its command lacks`, () => {
      assert(found.some((each) => each.file === file && new RegExp(`['" ]${name}['":]`, "u").test(each.text)));
    });
  }
  for (const part of new Set([...MESSAGE_PARTS, ...POOLED])) {
    await t.step(`a new field of ${part} must be ${dutiesOf(part).join(", ")}`, () => {
      const asked = found.filter(({ text }) => text.includes(plantIn(part))).map(dutyIn);
      assertEquals(
        dutiesOf(part).filter((duty) => !asked.includes(duty)),
        [],
        "duties that the compiler does not enforce",
      );
    });
  }
});
