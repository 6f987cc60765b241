/** Both sides of an admission across a clock jump, which the network in memory cannot cause. */

import { assertEquals } from "@std/assert";
import { AdmissionGate } from "../../src/worker/admission/gate.ts";
import { Prover } from "../../src/worker/admission/prover.ts";

const [FIRST, SECOND, THIRD, STRANGER] = ["a", "b", "c", "d"].map((digit) => digit.repeat(16));

/** A gate that knows `FIRST` as a live peer, and a prover with that boot. The store never answers. */
function pair() {
  const byBoot = new Map([[FIRST, {}]]);
  const member = {
    membership: { byBoot, nonces: { cookieKey: [1, 2, 3, 4] } },
    context: { voters: {}, config: { boot: FIRST, interval: 200, timeout: 1000 } },
  };
  const scene = { byBoot, boot: FIRST, passed: [] };
  const link = (send) => ({ member, now: () => 0, send, call() {}, warn() {} });
  scene.prover = new Prover(link((_, message) => scene.gate.takeProof(scene.boot, message)));
  scene.gate = new AdmissionGate(link(() => scene.prover.answer("gate")), ({ from }) => scene.passed.push(from));
  scene.ping = (from) => scene.gate.admits({ from: scene.boot = from, cookie: "", payload: { kind: "ping" } }, "peer");
  return scene;
}

Deno.test("a member whose clock has jumped is admitted without the store, also after it was removed", () => {
  const { prover, ping, passed, byBoot } = pair();
  assertEquals(ping(FIRST), true);
  byBoot.clear();
  for (const boot of [SECOND, THIRD]) prover.reboot(boot);
  assertEquals([ping(THIRD), passed, ping(THIRD)], [false, [THIRD], true]);
});

Deno.test("a process is asked at the address that it advertises", () => {
  const asked = [];
  const member = { membership: { byBoot: new Map() }, context: { voters: {}, config: { interval: 200 } } };
  const gate = new AdmissionGate({ member, now: () => 0, send: (to) => asked.push(to) }, () => {});
  gate.admits({ from: STRANGER, payload: { kind: "ping", status: { address: "10.0.0.7:1" } } }, "10.9.9.9:40000");
  assertEquals(asked, ["10.0.0.7:1"]);
});

Deno.test("former boots that were never admitted admit nobody", () => {
  const { prover, ping, passed, byBoot } = pair();
  byBoot.clear();
  prover.reboot(STRANGER);
  assertEquals([ping(STRANGER), passed, ping(STRANGER)], [false, [], false]);
});

/** A starting member's gate, which has asked `FIRST` for a proof, and what it tells its check. */
function starting() {
  const told = [];
  const check = {
    stanceOn: () => "hold",
    noteAdmission: () => told.push("in"),
    noteOtherStore: () => told.push("other"),
  };
  const member = { membership: { byBoot: new Map() }, context: { voters: {}, config: { interval: 200, timeout: 0 } } };
  const gate = new AdmissionGate({ member, now: () => 0, send() {}, call() {} }, () => {}, check);
  gate.admits({ from: FIRST, payload: { kind: "ping" } }, "peer");
  return { gate, told };
}

Deno.test("a peer that names its former boots does not end a starting member's check, but a failed write does", () => {
  const { gate, told } = starting();
  gate.takeProof(FIRST, { step: "unstored", nonce: "", formerBoots: [SECOND] });
  assertEquals(told, []);
  gate.takeProof(FIRST, { step: "unstored", nonce: "01", formerBoots: [SECOND] });
  assertEquals(told, ["in"]);
});

Deno.test("a starting member needs two different missing nonces to tell another store", () => {
  const { gate, told } = starting();
  const counts = ["01", "01", "02"].map((nonce) => {
    gate.takeProof(FIRST, { step: "stored", nonce, formerBoots: [] });
    gate.takeResult({ sender: FIRST, nonce, outcome: "missing" });
    return told.length;
  });
  assertEquals(counts, [0, 0, 1]);
});
