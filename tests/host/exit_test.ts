/** The order and the bound of an exit's waits, in virtual time. */

import { assertEquals } from "@std/assert";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { WitnessRelay } from "../../src/relay/relay.ts";
import { capture, ROOT } from "../../support/base/process.ts";

Deno.test("with a silent store, the members of all copies of the library wait 2 s together, and leave late", async () => {
  const program = `
    let now = 0;
    performance.now = () => now;
    const block = (ms) => now += Math.max(0, ms);
    for (const copy of [1, 1, 2]) {
      const { atExit } = await import("./src/host/process/exit.ts?" + copy);
      const record = () => (console.log("records", now), { beforeLeave: block, afterLeave: block });
      atExit({ record, finishMessages() {}, leave: () => console.log("leaves", now), flush: block, settle: block });
    }
    addEventListener("unload", () => console.log("ends", now));`;
  const { stdout } = await capture(Deno.execPath(), ["eval", program], { cwd: ROOT, env: { NO_COLOR: "1" } });
  assertEquals(stdout, `${"records 0\n".repeat(3)}${"leaves 1750\n".repeat(3)}ends 2000\n`);
});

Deno.test("an exit keeps the leads while it sends the last messages, and drops those that take too long", async () => {
  const program = `
    import { Democracy } from "./mod.ts";
    const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], timeout: 3000, quarantine: "until-idle" });
    await democracy.lead(() => {});
    // The worker never gets a message, so its room is never freed.
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (command, ...rest) {
      if (command.type !== "send") postMessage.call(this, command, ...rest);
      if (["drop-messages", "step-down", "close"].includes(command.type)) console.log(command.type);
    };
    democracy.send("news", 1);
    Deno.exit();`;
  const { stdout } = await capture(Deno.execPath(), ["eval", program], { cwd: ROOT, env: { NO_COLOR: "1" } });
  assertEquals(stdout.split("\n").slice(0, 2), ["drop-messages", "close"]);
});

/** Exits during a run, and returns when the member has left and given up. The store never takes the member's end. */
async function exitInRun({ isAnswered, lastWrite }) {
  const program = `
    import { closeWithProcess } from "./src/host/departure.ts";
    import { Latch } from "./src/ipc/latch.ts";
    let now = 0;
    performance.now = () => now;
    Atomics.wait = (cells, index, value, ms) => cells[index] !== value ? "not-equal" : (now += ms, "timed-out");
    const nothing = () => {};
    const post = ({ mayLeave }) => ${isAnswered} && new Latch(mayLeave).open();
    const occupant = { kind: "job", isWorking: () => true, lastWrite: () => (${JSON.stringify(lastWrite)}) };
    const run = { abort: nothing, view: { silence: nothing }, occupant };
    closeWithProcess({
      loop: { hasWitnessThread: true, post, finishMessages: nothing, flush: nothing, settle: nothing },
      over: new AbortController().signal,
      handles: () => [run],
      end: nothing,
      leave: () => console.log("leaves", now),
      log: (_level, event) => console.log(event, now),
    }, { signals: ["SIGINT"], witness: {}, handOverOnExit: true }, false);
    process.listeners("SIGINT").forEach((listener) => listener());
    Deno.exit();`;
  const { stdout } = await capture(Deno.execPath(), ["eval", program], { cwd: ROOT, env: { NO_COLOR: "1" } });
  return stdout;
}

Deno.test("an exit lingers after its leave only if the store has taken a lease for its runs", async () => {
  assertEquals(await exitInRun({ isAnswered: true, lastWrite: {} }), "leaves 0\nend-unrecorded 1950\n");
  assertEquals(await exitInRun({ isAnswered: false, lastWrite: {} }), "leaves 1750\nend-unrecorded 1750\n");
  assertEquals(await exitInRun({ isAnswered: true }), "leaves 0\nend-unrecorded 0\n");
});

Deno.test("a last write counts only if it has replaced one of its texts", async () => {
  const witness = { read: () => Promise.resolve("voters"), swap: (_key, text) => Promise.resolve(text === "stored") };
  const relay = new WitnessRelay(witness, { cluster: "a", timeout: 1000 }, SYSTEM_CLOCK);
  const finish = (...expected) =>
    new Promise((resolve) =>
      relay.finish([{ key: "job", swaps: expected.map((text) => ({ expected: text, next: "last" })) }], resolve)
    );
  assertEquals([await finish("old", "stored"), await finish("old")], ["voters", undefined]);
});
