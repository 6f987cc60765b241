import { assertEquals } from "@std/assert";
import { capture, ROOT } from "../../support/base/process.ts";

interface Graph {
  readonly roots: readonly [string];
  readonly modules: readonly {
    readonly specifier: string;
    readonly dependencies?: readonly { readonly code?: { readonly specifier: string }; readonly isDynamic?: boolean }[];
  }[];
}

/** Returns the modules and packages that importing `entry` evaluates, with paths relative to `src`. */
async function loadedBy(entry: string): Promise<string[]> {
  const { stdout } = await capture(Deno.execPath(), ["info", "--json", `${ROOT}/${entry}`]);
  const { roots, modules }: Graph = JSON.parse(stdout);
  const loaded = new Set(roots);
  for (const url of loaded) {
    for (const { code, isDynamic } of modules.find(({ specifier }) => specifier === url)?.dependencies ?? []) {
      if (code !== undefined && isDynamic !== true) loaded.add(code.specifier);
    }
  }
  return [...loaded].map((url) => url.replace(/^file:.*\/src\//, "").replace(/^(npm:@?[^@]+)@.*/, "$1")).sort();
}

Deno.test("the application's thread loads no loop, and only single helpers of the core and the wire", async () => {
  assertEquals((await loadedBy("mod.ts")).filter((name) => /^(core\/|wire\/|worker\/|node:|npm:)/.test(name)), [
    "core/membership/swim.ts",
    "core/message/metadata.ts",
    "core/message/size.ts",
    "core/message/stake.ts",
    "core/util/nonce.ts",
    // Deno has these in memory already. Any other, such as node:fs, is loaded with `builtin` when it is needed.
    ...["node:events", "node:path", "node:process", "node:timers", "node:util"],
    ...["npm:@logtape/logtape", "npm:devalue"],
    ...["wire/bytes.ts", "wire/flat_value.ts", "wire/interned.ts", "wire/value.ts"],
    "worker/entry.ts",
  ]);
});

Deno.test("the worker loads no package, and nothing of the application's thread", async () => {
  const loaded = await loadedBy("src/worker/main.ts");
  assertEquals(
    loaded.filter((name) => !/^(base|contracts|core|ipc|relay\/worker|transport|wire|worker)\//.test(name)),
    [
      "node:buffer",
      "node:path",
      "node:process",
    ],
  );
});
