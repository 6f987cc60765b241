import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { assertEquals } from "@std/assert";
import { until } from "../../../../support/harness/waiting.ts";
import { runCourier } from "../../../../src/cli/exec/guard/courier.ts";
import { LACKS } from "../../../../support/harness/system.ts";
import { skipIf } from "../../../tools.ts";

Deno.test(skipIf(LACKS.processGroups, "the courier sends nothing while a process of the group is left"), async () => {
  const received: string[] = [];
  const peer = createSocket("udp4", (bytes) => received.push(String(bytes)));
  await once(peer.bind(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${peer.address().port}`;
  const command = spawn("sleep", ["60"], { detached: true, stdio: "ignore" });
  const exited = once(command, "exit");
  const deliver = (text: string, remaining: number) =>
    runCourier({ group: command.pid!, remaining, leave: [{ address, base64: btoa(text) }] });
  try {
    await deliver("too early", 50);
    const waiting = deliver("in time", 30_000);
    command.kill("SIGKILL");
    await Promise.all([waiting, exited]);
    await until("the peer receives a datagram", () => received.length > 0);
    assertEquals(received, ["in time"], "the datagram that the peer received");
  } finally {
    await once(peer.close(), "close");
  }
});
