/** A restored machine repeats its nonces, so a member that notices a clock jump stops using its key. */

import { assert, assertEquals } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { Switchboard } from "../../../src/testing/switchboard.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import { readOrigin } from "../../../src/wire/notice.ts";
import { onPlatform } from "../../../src/host/platform.ts";
import { localPorts } from "../../../src/ipc/port.ts";
import { serve } from "../../../src/worker/serve.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { TIMEOUT } from "./kinds.ts";

const SECRET = "a secret that is long enough for anybody";
const PEERS = [1, 2, 3].map((n) => `10.0.0.${n}:7000`);

/** Three members. The wall clock of the first, which leads, can jump; `boots` has the boot of each datagram that it sends. */
async function jumpy(options) {
  const time = new VirtualClock(1);
  const switchboard = new Switchboard(time);
  const scene = { skew: 0, boots: [], advance: (ms) => time.run(ms, () => false) };
  scene.members = PEERS.map((source, index) => {
    const clock = {
      now: () => time.now(),
      after: (ms, run) => time.after(ms, run),
      jitter: () => time.jitter(),
      wall: () => time.wall() + (index === 0 ? scene.skew : 0),
    };
    const bind = (_, handlers) => {
      const socket = switchboard.bind(source, handlers);
      const send = (bytes, to) => (index === 0 && scene.boots.push(readOrigin(bytes).from), socket.send(bytes, to));
      return Promise.resolve({ ...socket, send });
    };
    const start = () => {
      const [near, far] = localPorts();
      serve(far, bind, clock);
      return { ...near, terminate: () => Promise.resolve() };
    };
    const given = { source, peers: PEERS, id: `m${index}`, weight: -index, broadcast: false, logger: collecting([]) };
    return new Democracy(onPlatform({ ...given, ...options }, { clock, start }));
  });
  scene.jobs = scene.members.map((member) => member.election("job", { rank: "weight" }));
  await scene.advance(3 * TIMEOUT);
  return scene;
}

for (const options of [{ secret: SECRET }, { secret: [SECRET, null] }, { secret: SECRET, quorum: "none" }]) {
  for (const skew of [60_000, -60_000]) {
    Deno.test(`no datagram has the old key after a jump of ${skew} ms: ${JSON.stringify(options)}`, async () => {
      const scene = await jumpy(options);
      const { members, jobs, boots } = scene;
      const [old, heard] = [boots.splice(0).at(-1), []];
      members[1].on("ciao", (data) => heard.push(data));
      scene.skew = skew;
      // A message is sealed without a step of the core.
      members[0].send("ciao", "early");
      await scene.advance(6 * TIMEOUT);
      assertEquals(new Set(boots).size, 1);
      assert(boots[0] !== old, "the boot, which salts the key, is new");
      members[0].send("ciao", "late");
      await scene.advance(TIMEOUT);
      assertEquals(heard.at(-1), "late");
      assertEquals(members.filter((member) => member.isLeader()).length, 1);
      assertEquals(jobs.map((job) => job.isLeader()), [true, false, false], "the member leads again");
    });
  }
}

Deno.test("a member without a secret keeps its boot until it gets one", async () => {
  const scene = await jumpy({});
  scene.skew = 60_000;
  await scene.advance(3 * TIMEOUT);
  assertEquals(new Set(scene.boots).size, 1);
  await scene.members[0].update({ secret: [null, SECRET] });
  await scene.advance(TIMEOUT);
  assertEquals(new Set(scene.boots).size, 2);
});
