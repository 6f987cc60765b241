import { assertEquals, assertGreater, assertNotEquals } from "@std/assert";
import { QUICK } from "../../../support/harness/members.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";
import { skipIf } from "../../tools.ts";
import { byOffice, overlaps, withProcesses } from "./processes.ts";

Deno.test("the leader's main thread is blocked, but not for stallTimeout: it keeps the lead", async () => {
  await withProcesses({ stallTimeout: 10 * QUICK.timeout }, async (members) => {
    const [leader, one, other] = byOffice(members);
    leader.order(`block ${3 * QUICK.timeout}`);
    await leader.hears("unblocked");
    const [blocked] = leader.said("unblocked");
    assertEquals([blocked?.before, blocked?.after], [true, true]);
    assertEquals(leader.said("resigned"), []);
    assertEquals([one.leader(), other.leader()], [leader.id, leader.id]);
    assertEquals([...one.said("removed"), ...other.said("removed")], []);
  });
});

Deno.test(skipIf(LACKS.sigstop, "stopping and continuing the leader's process never yields two leaders"), async () => {
  await withProcesses({}, async (members) => {
    const [leader, one, other] = byOffice(members);
    leader.signal("SIGSTOP");
    await until("the others agree on a new leader", () => {
      const id = one.leader();
      return id !== null && id !== leader.id && other.leader() === id;
    });
    await sleep(QUICK.timeout);
    leader.signal("SIGCONT");
    await leader.hears("resigned");
    await until("the old leader knows the new one", () => leader.leader() === one.leader());
    assertNotEquals(leader.leader(), leader.id);
    await sleep(QUICK.timeout);
    assertEquals(await Promise.all(members.map((member) => member.close())), [0, 0, 0]);
    assertGreater(members.flatMap((member) => member.said("led")).length, 1);
    assertEquals(overlaps(members), []);
  });
});
