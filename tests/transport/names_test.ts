import { assertEquals, assertStringIncludes } from "@std/assert";
import { until } from "../../support/harness/waiting.ts";
import { bench } from "./resolver.ts";

Deno.test("the hosts file comes first, and localhost needs no server", async () => {
  await using machine = await bench();
  machine.server.isSilent = true;
  assertEquals(await machine.ask("alpha"), ["10.0.0.1"]);
  assertEquals(await machine.ask("localhost"), ["127.0.0.1", "::1"]);
  assertEquals([machine.server.asked, machine.fallen], [[], []]);
});

Deno.test("name servers are asked for both families, with the domains that the system searches", async () => {
  await using machine = await bench();
  machine.server.records.set("beta.example", ["10.0.0.8", "fd00::8"]).set("gamma.shop.example", ["fd00::9"]);
  assertEquals([...await machine.ask("beta")].sort(), ["10.0.0.8", "fd00::8"]);
  assertEquals(
    new Set(machine.server.asked),
    new Set(["beta.shop.example", "beta.example"].flatMap((name) => [`A ${name}`, `AAAA ${name}`])),
  );
  assertEquals(await machine.ask("gamma"), ["fd00::9"]);
  machine.server.asked.length = 0;
  assertEquals([...await machine.ask("beta.example.")].sort(), ["10.0.0.8", "fd00::8"]);
  assertEquals(machine.server.asked.sort(), ["A beta.example", "AAAA beta.example"]);
  assertEquals(machine.fallen, []);
});

Deno.test("a lookup ends as soon as it is aborted", async () => {
  await using machine = await bench();
  machine.server.isSilent = true;
  const stop = new AbortController();
  const asked = machine.ask("beta", stop.signal).catch((reason) => reason);
  await until("it asks", () => machine.server.asked.length > 0);
  stop.abort(new Error("enough"));
  assertStringIncludes(String(await asked), "enough");
  const before = machine.server.asked.length;
  assertStringIncludes(String(await machine.ask("beta", stop.signal).catch((reason) => reason)), "enough");
  assertEquals(machine.server.asked.length, before);
});
