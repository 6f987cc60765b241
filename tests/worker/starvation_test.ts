import { assertEquals } from "@std/assert";
import { Warnings } from "../../src/worker/diagnostics/warnings.ts";

const STATUS = {
  isQuorum: false,
  isLate: false,
  hasLeader: false,
  needed: 2,
  size: 3,
  voters: [],
  candidates: 1,
  witness: { isAway: true, isSilent: true, wait: { reason: "unreachable", addresses: ["10.0.0.2:7000"] } },
};

/** Returns whom a member blames that hears neither its peers nor its store. */
function blamed(lateTimers, error) {
  const texts = [];
  const warnings = new Warnings({ timeout: 1000 }, 0, ({ line }) => line && texts.push(line[2]));
  for (let count = 0; count < lateTimers; count++) warnings.starvation.noteTimer(700, 0);
  for (const now of [0, 3000, 6000]) warnings.quorumStatus(STATUS, now, now, error && { error, errorKind: "other" });
  return texts.map((text) => text.match(/use the witness|UDP ports|short of CPU/u)[0]);
}

Deno.test("a member whose timers keep firing late blames the CPU, and the store only for an error", () => {
  assertEquals(blamed(3), ["short of CPU"]);
  assertEquals(blamed(3, "wrong password"), ["use the witness", "short of CPU"]);
  assertEquals(blamed(1), ["use the witness", "UDP ports"]);
});

Deno.test("a blocked main thread is blamed in the place of the store, and does not hide the store's later failure", () => {
  const texts = [];
  const warnings = new Warnings({ timeout: 1000 }, 0, ({ line }) => line && texts.push(line[2]));
  warnings.quorumStatus(STATUS, 0, 0, { error: "any words", errorKind: "blocked-thread" });
  warnings.quorumStatus(STATUS, 1, 1, { error: "refused", errorKind: "other" });
  assertEquals(texts.map((text) => text.match(/main thread was blocked|use the witness: refused/u)?.[0]), [
    "main thread was blocked",
    "use the witness: refused",
  ]);
});

Deno.test("voters that wait for a proof explain a missing quorum only if they would complete it", () => {
  const voters = [2, 3, 4].map((host) => ({ address: `10.0.0.${host}:7000`, id: "", state: "silent", since: 0 }));
  const textWith = (waitingPeers) => {
    const texts = [];
    const warnings = new Warnings({ timeout: 1000 }, 0, ({ line }) => line && texts.push(line[2]));
    const status = { ...STATUS, voters, witness: { wait: STATUS.witness.wait } };
    for (const now of [0, 3000]) warnings.quorumStatus(status, now, now, undefined, waitingPeers);
    return texts.join().match(/UDP ports|not admitted/u)[0];
  };
  assertEquals(textWith(["10.0.0.2:7000", "10.0.0.9:7000"]), "UDP ports");
  assertEquals(textWith(["10.0.0.2:7000", "10.0.0.3:7000"]), "not admitted");
});
