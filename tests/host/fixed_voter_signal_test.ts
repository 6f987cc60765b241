/** A lone fixed voter whose program takes a signal. No signal is sent: the tests call the listeners of `process`. */

import { assertEquals } from "@std/assert";
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { Democracy } from "../../mod.ts";
import { onLeader, onOwner } from "../../src/http/mod.ts";
import { runOnce } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { STEADY } from "../../support/harness/members.ts";
import { LACKS } from "../../support/harness/system.ts";
import { until } from "../../support/harness/waiting.ts";
import { skipIf } from "../tools.ts";

const MAX_WAIT = 60_000;
const respond = () => new Response();
const routes = (member) => void onLeader(member, respond);
const loop = (member, work) => void member.whileLeading(work);
const shard = (member, start) => member.spread(["a"], { start });
const job = (member, work) => void runOnce(member, "job", work, { store: memoryNetwork().witness() });

const UNTOUCHED = { isEligible: true, isReady: true, isAborted: false };
const GIVES_WAY = { isEligible: true, isReady: false, isAborted: false };
const INELIGIBLE = { isEligible: false, isReady: true, isAborted: true };
const ROWS = [
  ["routes alone", "SIGTERM", (member, work) => (routes(member), work({})), UNTOUCHED],
  ["a loop", "SIGINT", loop, UNTOUCHED],
  ["a loop", "SIGTERM", loop, INELIGIBLE],
  ["a task", "SIGTERM", (member, work) => member.lead(work), INELIGIBLE],
  ["a shard", "SIGTERM", shard, INELIGIBLE],
  ["a loop and routes", "SIGTERM", (member, work) => (loop(member, work), routes(member)), GIVES_WAY],
  ["a shard with routes", "SIGTERM", (member, work) => onOwner(shard(member, work), () => "a", respond), GIVES_WAY],
  // A hand-over lets a run finish.
  ["a job", "SIGTERM", job, { ...INELIGIBLE, isAborted: false }],
];

for (const [name, signal, declare, expected] of ROWS) {
  Deno.test(skipIf(LACKS.signals, `with ${name}, a fixed voter stays open after a taken ${signal}`), async () => {
    await using member = new Democracy({
      cluster: "app",
      source: "127.0.0.1:0",
      peers: [],
      ...STEADY,
      isolation: "none",
      broadcast: false,
    });
    using stack = new DisposableStack();
    process.on(signal, respond);
    stack.defer(() => process.off(signal, respond));
    const released = Promise.withResolvers();
    stack.defer(released.resolve);
    let lead;
    declare(member, (given) => (lead = given, released.promise));
    await until("the work runs", () => lead !== undefined && member.isReady(), MAX_WAIT);
    for (const listener of process.rawListeners(signal)) listener(signal);
    await setImmediate();
    await setImmediate();
    member.publish("bye");
    const isEligible = member.nodes()[member.id].eligible;
    assertEquals({ isEligible, isReady: member.isReady(), isAborted: lead.signal?.aborted === true }, expected);
  });
}
