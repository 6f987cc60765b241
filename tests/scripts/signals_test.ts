import { assertEquals, assertThrows } from "@std/assert";
import { sendSignal } from "../../support/base/signals.ts";

Deno.test("a signal ends a child, and is no error once it has exited", async () => {
  const child = new Deno.Command(Deno.execPath(), { args: ["eval", "setTimeout(() => {}, 30_000)"] }).spawn();
  assertThrows(() => sendSignal(child, "SIGNONE"));
  sendSignal(child, "SIGKILL");
  assertEquals((await child.status).success, false);
  sendSignal(child, "SIGKILL");
  sendSignal(child.pid, 0);
});
