/** A store is lost for good, and a rolling update gives the members an empty one. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { runOnce } from "../../../src/jobs/mod.ts";
import { logged } from "../../../support/harness/logged.ts";
import { fleet, settled, TIMEOUT } from "./fleet.ts";

const OUTAGE = 15 * TIMEOUT;
const REMEDY = /lost for good, stop all members that still use it.*a backup, first stop the members on the new store/u;

for (const [when, sinceLoss] of [["while one still leads", 0], ["after the lead has ended", 2 * OUTAGE]]) {
  for (const listed of ["only running members", "a silent member too"]) {
    for (const stop of ["close", "kill"]) {
      Deno.test(`a replica that starts ${when}, and lists ${listed}, waits until the old ones ${stop}`, async () => {
        await using scene = await settled(3, { outage: OUTAGE });
        const old = scene.members();
        scene.witness.set({ away: true });
        await scene.run(sinceLoss);
        scene.registry.set("10.0.9.1:7000", listed === "a silent member too");
        const { warnings, logger } = logged();
        const fresh = scene.start({ witness: scene.network.witness(), logger });
        let runs = 0;
        runOnce(fresh, "migration", () => runs++).catch(() => {});
        for (const member of old) {
          await scene.run(2 * OUTAGE);
          const { why, witness: { waitsFor, waitsUntil } } = fresh.quorum();
          assertEquals([fresh.isReady(), runs, waitsFor, waitsUntil], [false, 0, "other-record", null]);
          assertMatch(why, REMEDY);
          await scene[stop]([member]);
        }
        assert(warnings.some((text) => REMEDY.test(text)));
        assertEquals(warnings.filter((text) => /founds one|listed members are silent/u.test(text)), []);
        await scene.until(() => fresh.isLeader() && fresh.isReady() && runs === 1, 5 * TIMEOUT);
      });
    }
  }
}

Deno.test("old members that stop one by one while their lease lasts never lead beside the new ones", async () => {
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    await using scene = await settled(3, { seed, outage: 4 * OUTAGE });
    const old = [...scene.followers(), scene.leader()];
    scene.witness.set({ away: true });
    const witness = scene.network.witness();
    for (const member of seed % 2 === 0 ? old : old.toReversed()) {
      scene.start({ witness });
      await scene.run(3 * TIMEOUT);
      await scene[seed > 3 ? "kill" : "close"]([member]);
    }
    await scene.until(() => scene.leader() && scene.members().every((member) => member.isReady()), 10 * TIMEOUT);
  }
});

Deno.test("members that start together or one by one on a slow, empty store never suspect another record", async () => {
  for (const patient of [undefined, true, false]) {
    for (const gap of [0, 0.4 * TIMEOUT, 1.1 * TIMEOUT, 3 * TIMEOUT]) {
      await using scene = fleet({ patient, outage: OUTAGE });
      scene.witness.set({ delay: 300 });
      for (const host of [1, 2, 3]) scene.registry.set(`10.0.0.${host}:7000`, true);
      const isSettled = () => {
        assert(scene.members().every((member) => member.quorum().witness.waitsFor !== "other-record"));
        return scene.members().length === 3 && scene.members().every((member) => member.leader() !== null);
      };
      for (const turn of [0, 1, 2]) void scene.network.sleep(turn * gap).then(() => scene.start());
      await scene.until(isSettled);
    }
  }
});
