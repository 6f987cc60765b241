import { assertEquals, assertThrows } from "@std/assert";
import { resolveOptions } from "../../src/options/options.ts";

const ALONE = { source: "127.0.0.1:1", peers: [] };

Deno.test("white space around an address is ignored, and does not count a member twice", () => {
  const list = "127.0.0.1:1, 127.0.0.1:2 , 127.0.0.1:3\r".split(",");
  for (const voters of [undefined, list]) {
    const { settings } = resolveOptions({ source: "127.0.0.1:2\n", peers: list, voters });
    assertEquals([settings.source, settings.clusterSize], ["127.0.0.1:2", 3]);
  }
  // An unset variable must not make each member a cluster of one.
  assertThrows(() => resolveOptions({ ...ALONE, peers: " ".split(",") }), TypeError, "got an empty string");
});

Deno.test("a number given as text is refused, with the number to pass", () => {
  for (const name of ["timeout", "interval", "weight", "quorum", "quarantine", "clusterSize", "patience"]) {
    assertThrows(() => resolveOptions({ ...ALONE, [name]: "5000" }), TypeError, "which is text; pass the number 5000");
  }
  assertThrows(() => resolveOptions({ ...ALONE, timeout: "5 s" }), TypeError, "pass the number 5000");
  assertThrows(() => resolveOptions({ ...ALONE, eligible: "false" }), TypeError, "true or false, not text");
});
