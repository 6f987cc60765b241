import { assertEquals } from "@std/assert";
import { setImmediate } from "node:timers/promises";
import { batching } from "../../src/worker/batching.ts";
import type { LoopReport } from "../../src/ipc/protocol.ts";

Deno.test("reports about named elections travel together, and no other report overtakes them", async () => {
  const posted: LoopReport[] = [];
  const port = batching({ post: (report) => void posted.push(report), receive() {} });
  const vacant = (election?: string): LoopReport => ({ type: "leader", leader: null, election });
  for (const election of ["a", "b", undefined, "c"]) port.post(vacant(election));
  await Promise.resolve();
  assertEquals(posted, [
    { type: "batch", reports: [vacant("a"), vacant("b")] },
    vacant(),
    { type: "batch", reports: [vacant("c")] },
  ]);
});

Deno.test("commands about named elections arrive in order, in one batch for each turn of the event loop", async () => {
  const obeyed: string[] = [];
  let give;
  batching({ post() {}, receive: (handler) => give = handler })
    .receive(({ type, commands }) => obeyed.push(commands ? `${commands.length} ${commands[0].type}` : type));
  give({ type: "resign" });
  for (let n = 0; n < 300; n++) give({ type: "enter", election: `e${n}` });
  for (const type of ["withdraw", "enter"]) give({ type, election: "e0" });
  give({ type: "close" });
  for (const expected of ["resign", "200 enter", "100 enter", "1 withdraw", "1 enter,close"]) {
    assertEquals(obeyed.splice(0).join(), expected);
    await setImmediate();
  }
});
