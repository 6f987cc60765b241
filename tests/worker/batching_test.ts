import { assertEquals } from "@std/assert";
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
