/** The sampled pods must run with the options of `kubernetes()`, or the scenes would judge another product. */

import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import { traitsOf } from "../../../src/contracts/store_traits.ts";
import { kubernetes } from "../../../src/kubernetes/mod.ts";
import { resolveOptions } from "../../../src/options/options.ts";
import { hiddenOptionsOf } from "../../../src/options/hidden_options.ts";
import { observed } from "./sample.mjs";

const POD = {
  POD_NAME: "app-0",
  POD_NAMESPACE: "shop",
  POD_IP: "127.0.0.1",
  NODE_NAME: "node1",
  KUBERNETES_SERVICE_HOST: "127.0.0.1",
  KUBERNETES_SERVICE_PORT: "1",
  DEMOCRACY_SERVICE: "app",
};

Deno.test("a sampled pod keeps its witness, with the adaptive outage, the machine and the thread", () => {
  const options = kubernetes({ witness: true, environment: POD });
  const { witness, settings } = resolveOptions(observed(options));
  assertStrictEquals(witness, options.witness);
  assertEquals([settings.witness.isAdaptive, settings.witness.machine], [true, "node1"]);
  assert(traitsOf(witness).thread !== undefined, "the witness should have its thread");
});

Deno.test("a sampled pod keeps its fencing, with the time limit", () => {
  const options = kubernetes({ witness: true, lease: "tokens", environment: POD });
  const { fencing } = resolveOptions(observed(options));
  assertStrictEquals(fencing, options.fencing);
  assert(fencing.mintTimeout > 0, "the fencing should have its time limit");
});

Deno.test("a sampled pod follows its secret's file", async () => {
  const file = await Deno.makeTempFile();
  try {
    await Deno.writeTextFile(file, crypto.randomUUID());
    const options = kubernetes({ witness: true, environment: { ...POD, DEMOCRACY_SECRET_FILE: file } });
    assert(hiddenOptionsOf(observed(options)).secretSource !== undefined, "the secret should have its source");
  } finally {
    await Deno.remove(file);
  }
});
