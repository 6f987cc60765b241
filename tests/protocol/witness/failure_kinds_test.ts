/** A member goes by the kind of its witness's failure, and not by the words. */

import { assertEquals } from "@std/assert";
import { withKind } from "../../../src/contracts/failure_kind.ts";
import { jobHostOf } from "../../../src/jobs/job_host.ts";
import { WitnessRelay } from "../../../src/relay/relay.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import { moving } from "./old_pods.ts";

/** Returns the kinds that the worker gets for a read and for a nonce. */
function kindsOf(error) {
  const fail = () => Promise.reject(error);
  const relay = new WitnessRelay({ read: fail, swap: fail }, { cluster: "a", timeout: 1000 }, new VirtualClock(1));
  const calls = [{ type: "witness" }, { type: "nonce", action: "store", nonce: "0123456789abcdef" }];
  return Promise.all(calls.map((call) => new Promise((end) => relay.serve(call, ({ errorKind }) => end(errorKind)))));
}

Deno.test("a failure's kind reaches the worker through wrappers, and nothing hides a split", async () => {
  const split = withKind(new Error('the record "timeouts" is in two tables'), "split");
  const circular = new Error("refused");
  circular.cause = circular;
  for (
    const [error, kind] of [
      [split, "split"],
      [withKind(new Error("locked", { cause: split }), "locked"), "split"],
      [new Error("traced", { cause: withKind(new Error("lease/timeouts"), "former-lock") }), "former-lock"],
      [new Error("connect ETIMEDOUT"), "timeout"],
      [new Error("query failed", { cause: new Error("Query read timeout") }), "timeout"],
      [circular, "other"],
      [undefined, "other"],
    ]
  ) assertEquals((await kindsOf(error))[0], kind, String(error));
  assertEquals(await kindsOf(new Error("timed out")), ["timeout", "timeout"]);
});

Deno.test("a member is ready while it waits for the former lock, whatever the words of the error", async () => {
  await using scene = moving();
  scene.old();
  const member = scene.join({
    via: (send) =>
      send().then(() => Promise.reject(new Error("traced", { cause: withKind(new Error("held"), "former-lock") }))),
  });
  await scene.run(20_000);
  assertEquals([member.isReady(), jobHostOf(member).isLockedOut(), member.quorum().why], [true, true, "traced: held"]);
  assertEquals(scene.warnings.filter((text) => /Nobody|Cannot use/u.test(text)), []);
  assertEquals("errorKind" in { ...member.quorum(), ...member.quorum().witness }, false);
});

Deno.test("a failure that only has the words of that wait makes no member ready", async () => {
  await using scene = moving();
  const member = scene.join({ via: () => Promise.reject(new Error("This member waits for the former lock")) });
  await scene.run(20_000);
  assertEquals([member.isReady(), jobHostOf(member).isLockedOut()], [false, false]);
});
