import { assertEquals } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { workerEntry } from "../../src/worker/entry.ts";
import { collecting } from "../../support/harness/logged.ts";

const moduleOf = (text) => `data:text/javascript,${encodeURIComponent(text)}`;

Deno.test("a member warns if its worker has another Date", async () => {
  for (const shift of [-3_600_000, 0, 3_600_000]) {
    const preload = moduleOf(`const { now } = Date; Date.now = () => now() + ${shift};`);
    const workerUrl = moduleOf(`import "${preload}"; import "${workerEntry()}";`);
    const lines = [];
    const logger = collecting(lines, ["warn"]);
    await using member = new Democracy({ source: "127.0.0.1:0", peers: [], workerUrl, logger });
    await member.ready;
    assertEquals(lines.some((text) => text.startsWith("Date.now() differs")), shift !== 0);
  }
});
