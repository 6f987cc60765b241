/** Shards keep their state through an outage of the witness among 30 members, most of which rarely meet. */

import { assertEquals } from "@std/assert";
import { all, stage } from "./saving_shards.ts";

const slowly = ({ network, connect, save }) => ({
  stop: (shard) => connect().then(() => network.sleep(3000)).then(() => save(shard)),
});

const SET_UPS = [
  ["three members have shards", 3, false],
  ["all members have shards", 30, false],
  // An owner that is no candidate has no other reason to stay in contact with the voters.
  ["the owners turn ineligible in the outage", 30, true],
];

for (const [name, owners, turnIneligible] of SET_UPS) {
  Deno.test(`if ${name}, a slow save comes before any load`, async () => {
    await using scene = await stage(slowly, { size: 30, owners });
    const leaving = scene.members.filter((_, index) => turnIneligible && scene.spreads[index].owned().length > 0);
    void scene.network.sleep(18_000).then(() => leaving.forEach((member) => member.update({ eligible: false })));
    await scene.outage(20_000);
    await scene.network.advance(8000);
    assertEquals([scene.found(), scene.losses()], [all(1), []]);
  });
}
