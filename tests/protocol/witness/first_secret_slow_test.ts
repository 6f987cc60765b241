/** The steps to a first secret, in a cluster whose key is in the record. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { NO_COOKIE } from "../../../src/core/message/message.ts";
import { randomBoot } from "../../../src/ipc/random_boot.ts";
import { Switchboard } from "../../../src/testing/switchboard.ts";
import { createWire } from "../../../src/wire/wire.ts";
import { CLUSTER, settled, TIMEOUT } from "./fleet.ts";

const NEXT = "0123456789abcdef-next";
const STEPS = [[null, NEXT], [NEXT, null], NEXT];
const ALONE = { discovery: false, outage: 6 * TIMEOUT };

const wireWith = (secrets) => createWire({ cluster: CLUSTER, boot: randomBoot(), secrets });
const votersOf = (scene) => scene.members().map((member) => member.quorum().voters.length);

/** Records what members send, and hands them datagrams. */
function tap() {
  const { bind } = Switchboard.prototype;
  const [sent, sockets] = [[], new Map()];
  Switchboard.prototype.bind = function (address, handlers) {
    const socket = bind.call(this, address, handlers);
    sockets.set(address, handlers);
    return { ...socket, send: (bytes, to) => (sent.push(new Uint8Array(bytes)), socket.send(bytes, to)) };
  };
  return {
    /** Returns what a holder of these secrets makes of the traffic since the last call. */
    readWith(secrets) {
      const wire = wireWith(secrets);
      return [...new Set(sent.splice(0).map((bytes) => wire.open(bytes).reason ?? "opened"))];
    },
    /** Whether a member drops a datagram under these secrets for this reason. */
    drops(member, secrets, reason) {
      const before = member.stats().dropped[reason];
      const bytes = new Uint8Array(wireWith(secrets).seal(NO_COOKIE, { kind: "leave", nonce: 0, idle: false }));
      sockets.get(member.source).onDatagram(bytes, "10.9.0.1:7000");
      sent.length = 0;
      return member.stats().dropped[reason] > before;
    },
    [Symbol.dispose]: () => void (Switchboard.prototype.bind = bind),
  };
}

async function update(scene, secret) {
  const leader = scene.leader().leader();
  scene.vacancy();
  for (const member of scene.members()) {
    await member.update({ secret });
    await scene.run(2 * TIMEOUT);
  }
  assertEquals([scene.leader()?.leader().token, scene.vacancy()], [leader.token, 0]);
}

async function restart(scene, secret) {
  for (const member of scene.members()) {
    const fresh = scene.start({ secret });
    await scene.until(() => fresh.isReady(), 2 * TIMEOUT);
    await scene.close([member]);
    await scene.run(2 * TIMEOUT);
  }
}

for (const rollOut of [update, restart]) {
  Deno.test(`a first secret by ${rollOut.name} keeps the cluster whole and sealed, and retires the key`, async () => {
    using traffic = tap();
    await using scene = await settled(3, ALONE);
    const { key } = await scene.record();
    assertEquals(traffic.readWith([key]), ["opened"]);
    for (const secret of STEPS) {
      scene.warnings.length = 0;
      await rollOut(scene, secret);
      assertEquals([votersOf(scene), traffic.readWith([])], [[3, 3, 3], ["sealed"]]);
      assertEquals(scene.warnings.length, secret === NEXT ? 0 : 3);
      for (const text of scene.warnings) assertMatch(text, /still accepts the key in the witness's record/);
      for (const member of scene.members()) {
        assert(traffic.drops(member, [], "unsealed"));
        assertEquals(traffic.drops(member, [key], "bad-seal"), secret === NEXT);
      }
      await scene.run(ALONE.outage);
    }
    assertEquals(traffic.readWith([key]), ["bad-seal"]);
    assertMatch(scene.warnings.at(-1), /different "secret"/);
  });
}

Deno.test("the steps lead back to the record's key", async () => {
  await using scene = await settled(3, ALONE);
  for (const secret of STEPS) await restart(scene, secret);
  await update(scene, [NEXT, null]);
  await update(scene, [null, NEXT]);
  await restart(scene, undefined);
  assertEquals(votersOf(scene), [3, 3, 3]);
});

Deno.test("a new key in the record displaces no secret", async () => {
  const key = "ab".repeat(32);
  for (const secret of STEPS) {
    using traffic = tap();
    await using scene = await settled(1, ALONE);
    await update(scene, secret);
    await scene.store(JSON.stringify({ ...await scene.record(), key }));
    await scene.run(ALONE.outage);
    const dropped = [NEXT, key].map((each) => traffic.drops(scene.leader(), [each], "bad-seal"));
    assertEquals(dropped, [false, secret === NEXT]);
  }
});

Deno.test("a cluster that is founded in the first step admits a member without the secret", async () => {
  for (const patient of [false, true]) {
    await using scene = await settled(2, { ...ALONE, patient, secret: STEPS[0] });
    scene.start({ secret: undefined });
    await scene.run(4 * TIMEOUT);
    assertEquals(votersOf(scene), [3, 3, 3]);
  }
});

Deno.test("null is skipped if the record has no key", async () => {
  using traffic = tap();
  await using scene = await settled(3, { ...ALONE, secret: NEXT });
  await update(scene, [null, NEXT]);
  await restart(scene, [null, NEXT]);
  assertEquals([votersOf(scene), traffic.readWith([NEXT])], [[3, 3, 3], ["opened"]]);
  assertEquals((await scene.record()).key, undefined);
});

Deno.test("with peers, null stands for unsealed datagrams", async () => {
  using traffic = tap();
  await using scene = await settled(3);
  await update(scene, STEPS[0]);
  assertEquals(traffic.readWith([]), ["opened"]);
  assertMatch(scene.warnings.at(-1), /still accepts unsealed/);
});
