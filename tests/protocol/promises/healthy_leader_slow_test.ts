/** Promise 5: a healthy leader stays. Virtual time cannot block a thread, so `tests/system/end_to_end` has that part. */

import { assertEquals } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { aborted, KINDS, serve, TIMEOUT } from "./kinds.ts";

for (const size of [3, 5]) {
  Deno.test(`${size} members keep their leaders and each other through a minute of 20 % loss`, async () => {
    for (let seed = 1; seed <= 5; seed++) {
      await using network = memoryNetwork({ seed, delay: [1, 5] });
      const members = network.cluster(size);
      const changes = [];
      const served = members.flatMap((member) => {
        member.on("removed", () => changes.push("a member is removed"));
        return KINDS.map((kind) => {
          const work = ({ signal }) => aborted(signal).then(() => changes.push(`a ${kind} lead ends`));
          return serve(kind, member, work, {}, kind);
        });
      });
      await network.advance(10 * TIMEOUT);
      changes.length = 0;
      network.set({ loss: 0.2 });
      await network.advance(60 * TIMEOUT);
      assertEquals(changes, [], `seed ${seed}`);
      assertEquals(served.filter(({ leads }) => leads()).length, KINDS.length);
    }
  });
}

for (const preempt of [false, true]) {
  Deno.test(`a heavier member that joins ${preempt ? "takes the lead with" : "leaves the lead without"} preempt`, async () => {
    await using network = memoryNetwork();
    const [heavy, ...others] = network.cluster(3, (index) => ({ weight: 3 - index, preempt }));
    await network.crash(heavy);
    const leader = await network.until(() => others.find((member) => member.isLeader()));
    let hasResigned = false;
    leader.on("resigned", () => hasResigned = true);
    const joined = network.restart(heavy);
    await network.advance(30 * TIMEOUT);
    assertEquals([hasResigned, joined.isLeader(), leader.isLeader()], [preempt, preempt, !preempt]);
  });
}
