import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { systemNames } from "../../src/transport/names.ts";
import { bench, NEVER } from "./resolver.ts";

Deno.test("a name unknown to the name servers falls back to the system resolver", async () => {
  await using machine = await bench();
  assertEquals(await machine.ask("printer.local"), ["10.0.0.99"]);
  await assertRejects(() => machine.ask("nobody"), Error, "ENOTFOUND nobody");
  assertEquals(machine.fallen, ["printer.local", "nobody"]);
});

Deno.test("a failing or refusing name server falls back to the system resolver at once", async () => {
  await using machine = await bench();
  for (const error of [2, 5]) {
    machine.server.error = error;
    assertEquals(await machine.ask("printer.local"), ["10.0.0.99"]);
  }
  machine.server.error = 0;
  machine.server.records.set("beta.example", ["10.0.0.8"]);
  assertEquals(await machine.ask("beta"), ["10.0.0.8"]);
  assertEquals(machine.fallen, ["printer.local", "printer.local"]);
});

Deno.test("a silent name server times out without a fallback to the system resolver", async () => {
  await using machine = await bench();
  machine.server.isSilent = true;
  const started = performance.now();
  await assertRejects(() => machine.ask("beta"), Error);
  assertLess(performance.now() - started, 20_000);
  assertEquals(machine.fallen, []);
});

Deno.test("the system's own names are found", async () => {
  assertEquals((await systemNames.addresses("localhost", NEVER)).includes("127.0.0.1"), true);
  await assertRejects(() => systemNames.addresses("nobody.invalid", NEVER));
});
