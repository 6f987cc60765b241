/** The order and the bound of an exit's waits, in virtual time. */

import { assertEquals } from "@std/assert";
import { capture, ROOT } from "../support/harness/process.ts";

Deno.test("with a silent store, the members of all copies of the library wait 2 s together, and leave late", async () => {
  const program = `
    let now = 0;
    performance.now = () => now;
    const block = (ms) => now += Math.max(0, ms);
    for (const copy of [1, 1, 2]) {
      const { atExit } = await import("./src/host/process/exit.ts?" + copy);
      const record = () => (console.log("records", now), { beforeLeave: block, afterLeave: block });
      atExit({ record, leave: () => console.log("leaves", now), flush: block, settle: block });
    }
    addEventListener("unload", () => console.log("ends", now));`;
  const { stdout } = await capture(Deno.execPath(), ["eval", program], { cwd: ROOT, env: { NO_COLOR: "1" } });
  assertEquals(stdout, `${"records 0\n".repeat(3)}${"leaves 1750\n".repeat(3)}ends 2000\n`);
});

Deno.test("an exit does not linger after its leave if the store has taken no lease for its runs", async () => {
  const program = `
    import { closeWithProcess } from "./src/host/process/departure.ts";
    let now = 0;
    performance.now = () => now;
    Atomics.wait = (_cells, _index, _value, ms) => (now += ms, "timed-out");
    const nothing = () => {};
    closeWithProcess({
      host: { hasWitnessThread: true, post: nothing, flush: nothing, settle: nothing },
      over: new AbortController().signal,
      handles: () => [],
      end: nothing,
      leave: () => console.log("leaves", now),
      log: (_level, event) => console.log(event, now),
    }, { signals: ["SIGINT"], witness: {}, handOverOnExit: true }, false);
    process.listeners("SIGINT").forEach((listener) => listener());
    Deno.exit();`;
  const { stdout } = await capture(Deno.execPath(), ["eval", program], { cwd: ROOT, env: { NO_COLOR: "1" } });
  assertEquals(stdout, "leaves 1750\nend-unrecorded 1750\n");
});
