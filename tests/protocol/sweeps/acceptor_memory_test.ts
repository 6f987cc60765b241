import { assert } from "@std/assert";
import { capture } from "../../../support/base/process.ts";

Deno.test("a voter keeps at most 200 bytes and the name for an election", async () => {
  // A compiler thread could keep a voter alive while the heap is measured.
  const args = [
    "run",
    "--quiet",
    "--v8-flags=--expose-gc,--single-threaded",
    "tests/protocol/sweeps/acceptor_probe.ts",
  ];
  const { ok, stdout, stderr } = await capture(Deno.execPath(), args, { timeout: 60_000 });
  assert(ok, `Expected the probe to run, got\n${stderr}`);
  const bytes: number = JSON.parse(stdout);
  // The lower bound covers the map entry and the terms. A smaller result means that the probe missed the ballots.
  assert(bytes > 50 && bytes <= 200, `Expected a voter to keep 50 to 200 bytes for an election, got ${bytes}`);
});
