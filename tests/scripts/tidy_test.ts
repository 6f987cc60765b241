import { assertEquals } from "@std/assert";
import { factsOf } from "../../scripts/tidy/facts.ts";
import { inspect } from "../../scripts/tidy/rules.ts";

/**
 * Returns tidy's findings for these files as `rule path:line`, in order. Non-fatal findings are prefixed with `advice`.
 */
function found(files: Record<string, string>): string[] {
  const facts = Object.entries(files).map(([path, text]) => factsOf({ path, text }));
  return inspect(facts).map(({ fatal, rule, path, line }) => `${fatal ? "" : "advice "}${rule} ${path}:${line}`);
}

function lines(count: number, line = "export {};"): string {
  return `${line}\n`.repeat(count);
}

Deno.test("tidy: imports that follow the layering pass", () => {
  assertEquals(
    found({
      "mod.ts": `export * from "./src/api/democracy.ts";`,
      "src/api/democracy.ts": `import "../options/options.ts";\nimport { host } from "../host/host.ts";\nhost();`,
      "src/host/loop_client.ts": `import "../ipc/view.ts";\nimport "node:worker_threads";`,
      "src/worker/main.ts": `import "../transport/udp.ts";\nimport "../core/step.ts";`,
      "src/transport/udp.ts": `import "../wire/codec.ts";\nimport "../base/errors.ts";\nimport "@logtape/logtape";`,
      "src/wire/codec.ts": `import type { Message } from "../core/message.ts";\nimport { parse } from "devalue";`,
      "src/core/step.ts": `import "../base/limits.ts";\nimport "./message.ts";`,
      "src/worker/loop.ts": `import type { Settings } from "../ipc/settings.ts";`,
      "src/contracts/attachment.ts": `import type { Ends } from "../core/input.ts";`,
      "src/ipc/view.ts": `import type { Effect } from "../core/effect.ts";`,
    }),
    [],
  );
});

Deno.test("tidy: an import against the layering is found", () => {
  assertEquals(found({ "src/wire/codec.ts": `import "../transport/udp.ts";` }), ["layers src/wire/codec.ts:1"]);
  assertEquals(found({ "src/worker/main.ts": `\nimport "../api/democracy.ts";` }), ["layers src/worker/main.ts:2"]);
  assertEquals(found({ "src/base/errors.ts": `import "../options/options.ts";` }), ["layers src/base/errors.ts:1"]);
  assertEquals(found({ "src/worker/a.ts": `import "../host/host.ts";` }), ["layers src/worker/a.ts:1"]);
  assertEquals(found({ "src/worker/loop.ts": `import type { Options } from "../options/options.ts";` }), [
    "layers src/worker/loop.ts:1",
  ]);
  assertEquals(found({ "src/wire/a.ts": `import type { Democracy } from "../api/democracy.ts";` }), [
    "layers src/wire/a.ts:1",
  ]);
  assertEquals(found({ "src/discovery/a.ts": `export { x } from "../options/options.ts";` }), [
    "layers src/discovery/a.ts:1",
  ]);
  for (const target of ["ui/page/a.ts", "worker/a.ts"]) {
    assertEquals(found({ "src/cli/a.ts": `import "../${target}";` }), ["layers src/cli/a.ts:1"]);
  }
  assertEquals(found({ "src/a.ts": `import "../support/assert.ts";` }), ["layers src/a.ts:1"]);
});

Deno.test("tidy: the jobs' folders keep their order, also for types", () => {
  assertEquals(found({ "src/jobs/runs/a.ts": `import "../member/b.ts";\nimport "../options.ts";` }), []);
  const backwards = [["schedules", "admin"], ["runs", "schedules"], ["member", "runs"], ["records", "member"]];
  for (const [from, to] of backwards) {
    const path = `src/jobs/${from}/a.ts`;
    assertEquals(found({ [path]: `import type { B } from "../${to}/b.ts";` }), [`layers ${path}:1`]);
  }
});

Deno.test("tidy: the core knows only itself and the limits", () => {
  assertEquals(found({ "src/core/a.ts": `import "../base/errors.ts";` }), ["layers src/core/a.ts:1"]);
  assertEquals(found({ "src/core/a.ts": `import "node:crypto";` }), ["layers src/core/a.ts:1"]);
  assertEquals(found({ "src/core/a.ts": `import "devalue";` }), ["layers src/core/a.ts:1"]);
  assertEquals(found({ "src/core/a.ts": `import type { View } from "../ipc/view.ts";` }), [
    "layers src/core/a.ts:1",
  ]);
});

Deno.test("tidy: in the core, election depends on membership, and membership on messages", () => {
  const files = {
    "src/core/step.ts": `import "./election/a.ts";\nimport "./membership/a.ts";\nimport "./context.ts";`,
    "src/core/election/a.ts": `import "../membership/a.ts";\nimport "../message/a.ts";\nimport "../drop.ts";`,
    "src/core/membership/a.ts": `import "../message/a.ts";\nimport "../../base/limits.ts";`,
    "src/core/context.ts": `import "./message/a.ts";`,
  };
  assertEquals(found(files), []);
  const backwards = [["membership", "../election/b.ts"], ["message", "../membership/b.ts"], [
    "election",
    "../step.ts",
  ]];
  for (const [part, target] of backwards) {
    assertEquals(found({ [`src/core/${part}/a.ts`]: `import type { B } from "${target}";` }), [
      `layers src/core/${part}/a.ts:1`,
    ]);
  }
});

Deno.test("tidy: published code depends on nothing but its packages and node: modules", () => {
  assertEquals(found({ "src/worker/a.ts": `import "jsr:@std/assert";` }), ["layers src/worker/a.ts:1"]);
  assertEquals(found({ "src/worker/a.ts": `await import("@std/assert");` }), ["layers src/worker/a.ts:1"]);
  assertEquals(found({ "tests/a.ts": `import "@std/assert";` }), []);
});

Deno.test("tidy: tests import scripts, and both import support, but never the other way", () => {
  for (const [upper, lower] of [["tests", "scripts"], ["tests", "support"], ["scripts", "support"]]) {
    assertEquals(found({ [`${upper}/a.ts`]: `import "../${lower}/b.ts";` }), []);
    assertEquals(found({ [`${lower}/a.ts`]: `import type { B } from "../${upper}/b.ts";` }), [
      `layers ${lower}/a.ts:1`,
    ]);
  }
});

Deno.test("tidy: the library never loads its dependents, which have their own packages", () => {
  assertEquals(found({ "src/api/democracy.ts": `import type { A } from "../kubernetes/a.ts";` }), [
    "layers src/api/democracy.ts:1",
  ]);
  assertEquals(
    found({ "src/kubernetes/a.ts": `import { env } from "node:process";\nimport "../base/errors.ts";` }),
    [],
  );
  assertEquals(found({ "src/kubernetes/a.ts": `import "hono";` }), ["layers src/kubernetes/a.ts:1"]);
  assertEquals(found({ "src/sidecar/a.ts": `import "hono";\nimport "../api/democracy.ts";` }), []);
});

Deno.test("tidy: cycles are found, and a dynamic import makes none", () => {
  assertEquals(found({ "src/wire/a.ts": `import "./b.ts";`, "src/wire/b.ts": `import type { A } from "./a.ts";` }), [
    "cycle src/wire/a.ts:1",
  ]);
  assertEquals(
    found({ "src/worker/a.ts": `() => import("./b.ts");`, "src/worker/b.ts": `import "./a.ts";` }),
    [],
  );
});

for (const tree of ["src/cli", "src/host"]) {
  Deno.test(`tidy: the folders of ${tree} form no cycle, even through different files`, () => {
    const downwards = {
      [`${tree}/a.ts`]: `import "./b.ts";\nimport "./one/a.ts";`,
      [`${tree}/one/a.ts`]: `import "../two/inner/a.ts";`,
      [`${tree}/two/inner/a.ts`]: `import "../a.ts";`,
    };
    assertEquals(found(downwards), []);
    const backwards = [
      ["one/b.ts", `import "../b.ts";`, "a.ts:2"],
      ["one/b.ts", `import type { B } from "../b.ts";`, "a.ts:2"],
      ["one/b.ts", `() => import("../b.ts");`, "a.ts:2"],
      ["two/b.ts", `import "../b.ts";`, "a.ts:2"],
      ["two/b.ts", `import "../one/b.ts";`, "one/a.ts:1"],
      ["two/b.ts", `import "./inner/b.ts";`, "two/inner/a.ts:1"],
    ] as const;
    for (const [path, text, start] of backwards) {
      assertEquals(found({ ...downwards, [`${tree}/${path}`]: text }), [`folder-cycle ${tree}/${start}`], text);
    }
  });
}

Deno.test("tidy: time and randomness reach the core as data", () => {
  for (const impure of ["Date.now()", "new Date()", "performance.now()", "Math.random()", "setTimeout(f, 1)"]) {
    assertEquals(found({ "src/core/a.ts": `const f = () => {};\n${impure};` }), ["pure-core src/core/a.ts:2"], impure);
    assertEquals(found({ "src/worker/a.ts": `const f = () => {};\n${impure};` }), [], impure);
  }
  assertEquals(found({ "src/core/a.ts": `const a = { Date: 1 };\nMath.max(a.Date);` }), []);
});

Deno.test("tidy: only the transport and the worker's port know the runtime", () => {
  for (
    const aware of [
      `Deno.pid;`,
      `"Deno" in globalThis;`,
      `globalThis.Deno;`,
      `process.pid;`,
      `import process from "node:process";`,
    ]
  ) {
    assertEquals(found({ "src/discovery/a.ts": aware }), ["runtime src/discovery/a.ts:1"], aware);
    assertEquals(found({ "src/transport/a.ts": aware, "src/ipc/port.ts": aware, "scripts/a.ts": aware }), [], aware);
  }
  assertEquals(found({ "src/worker/a.ts": `const a = { process: () => {} };\na.process();` }), []);
});

Deno.test("tidy: the library does not write to the console", () => {
  assertEquals(found({ "src/worker/a.ts": `console.log(1);` }), ["no-console src/worker/a.ts:1"]);
  assertEquals(found({ "scripts/a.ts": `console.log(1);` }), []);
});

Deno.test("tidy: unfinished work and silenced type checks are found", () => {
  assertEquals(found({ "tests/a.ts": `// ${"TO"}DO: later\nexport {};` }), ["finished tests/a.ts:1"]);
  assertEquals(found({ "src/a.ts": `export {};\n/* ${"FIX"}ME */` }), ["finished src/a.ts:2"]);
  assertEquals(found({ "src/a.ts": `// @ts-${"ignore"}\nexport {};` }), ["typed src/a.ts:1"]);
  assertEquals(found({ "src/a.ts": `// @ts-expect-error\nlet a: number = "";` }), ["typed src/a.ts:1"]);
  assertEquals(found({ "tests/a.ts": `// @ts-expect-error\nlet a: number = "";` }), []);
  assertEquals(found({ "scripts/a.ts": `const a = 1 as any;` }), ["typed scripts/a.ts:1"]);
  assertEquals(found({ "src/a.ts": `const a = "TODO as any @ts-ignore";` }), []);
});

Deno.test("tidy: files and functions stay short", () => {
  assertEquals(found({ "src/a.ts": lines(400) }), []);
  assertEquals(found({ "src/a.ts": lines(401) }), ["advice size src/a.ts:1"]);
  assertEquals(found({ "src/a.ts": `function f(): void {\n${lines(68, "f();")}}` }), []);
  assertEquals(found({ "src/a.ts": `\nfunction f(): void {\n${lines(69, "f();")}}` }), ["size src/a.ts:2"]);
  assertEquals(found({ "tests/a.ts": `describe("a", () => {\n${lines(90, "f();")}});` }), []);
  assertEquals(found({ "src/a.ts": `class A {\n  f = () => {\n${lines(69, "    0;")}  };\n}` }), ["size src/a.ts:2"]);
});

Deno.test("tidy: in the core, only the kernel may use Object.assign and structuredClone", () => {
  for (const text of ["Object.assign({}, claim, { term: 1 });", "structuredClone(lease);"]) {
    assertEquals(found({ "src/core/election/a.ts": text, "src/core/lease/a.ts": text }), [
      "read-only src/core/election/a.ts:1",
    ]);
  }
});
