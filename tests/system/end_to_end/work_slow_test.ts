import { assert, assertEquals, assertRejects } from "@std/assert";
import { HandOverError } from "../../../mod.ts";
import { agreed, EAGER, leaders, withCluster } from "../../../support/harness/members.ts";
import { block, sleep, until } from "../../../support/harness/waiting.ts";

Deno.test("a leader whose work fails hands over, and the job is done elsewhere", async () => {
  await withCluster(EAGER, async (members) => {
    const reasons: string[] = [];
    for (const member of members) member.on("resigned", ({ reason }) => reasons.push(reason));
    const first = await agreed(members);
    const done: string[] = [];
    const works = members.map((member) =>
      member.lead(() => {
        if (member === first) throw new Error("no database here");
        done.push(member.id);
      })
    );
    works.forEach((work) => void work.catch(() => {}));
    await assertRejects(() => works[members.indexOf(first)] ?? Promise.resolve(), Error, "no database here");
    assertEquals(first.isLeader(), false);
    await until("another member has done the work", () => done.length > 0);
    assertEquals(reasons[0], "failed");
  });
});

Deno.test("a failing service moves to another member, and returns when it fails there", async () => {
  await withCluster(EAGER, async (members) => {
    let broken = (await agreed(members)).id;
    const working = new Set<string>();
    let two = false;
    const services = members.map((member) =>
      member.whileLeading(async ({ signal }) => {
        if (member.id === broken) throw new Error("no database here");
        working.add(member.id);
        two ||= working.size > 1;
        while (!signal.aborted && member.id !== broken) await sleep(5);
        working.delete(member.id);
        if (member.id === broken) throw new Error("the database is gone");
      }, { backoff: { first: 100, longest: 1000 } })
    );
    for (let turn = 0; turn < 3; turn++) {
      await until("another works", () => working.size > 0 && !working.has(broken));
      broken = [...working][0] ?? "";
    }
    await until("another works", () => working.size > 0 && !working.has(broken));
    await Promise.all(members.map((member) => member.close()));
    await Promise.all(services);
    assert(!two, "two worked at once");
    assertEquals(working.size, 0);
  });
});

Deno.test("the lead goes to the named member, and stays if that member cannot lead", async () => {
  await withCluster((index) => ({ ...EAGER, eligible: index !== 1 }), async (members) => {
    const leader = await agreed(members);
    const [heir] = members.filter((member) => member !== leader && member.id !== "m1");
    assert(heir !== undefined);
    await until(
      "all members see each other",
      () => members.every((member) => Object.keys(member.nodes()).length === 3),
    );
    const error = await assertRejects(() => leader.resign({ to: "m1" }), HandOverError, '"m1": it is not eligible');
    assertEquals(error.code, "hand-over");
    await assertRejects(
      () => leader.resign({ to: "nobody" }),
      HandOverError,
      '"nobody": no member with that id is alive',
    );
    const wrong: unknown = 5;
    await assertRejects(() => leader.resign({ to: wrong as string }), TypeError, "got 5");
    assertEquals(leaders(members), [leader], "the leader should stay after a refused hand-over");
    let refusal: unknown = "nobody has asked";
    // A voter that has just started cannot lead yet.
    for (let tries = 0; tries < 200 && refusal !== undefined; tries++) {
      refusal = await leader.resign({ to: heir.id }).then(() => undefined, (reason: unknown) => reason);
      if (refusal !== undefined) await sleep(20);
    }
    assertEquals(refusal, undefined);
    assertEquals(leader.isLeader(), false);
    assertEquals(await agreed(members), heir);
  });
});

Deno.test("the worker releases no vote until the abort listener of returned work has run", async () => {
  const handOvers = [
    (leader, peer) => leader.resign({ to: peer.id }),
    (leader) => leader.update({ eligible: false }),
    (leader) => leader.close(),
  ];
  await Promise.all(
    handOvers.map((handOver) =>
      withCluster({ interval: 200, timeout: 4000, quarantine: "until-idle" }, async (members) => {
        const leader = await agreed(members);
        await until("all vote", () => leader.quorum().voters.every(({ state }) => state === "votes"), 60_000);
        let leadersAtAbort;
        await leader.lead(({ signal }) =>
          signal.addEventListener("abort", () => {
            block(200);
            leadersAtAbort = leaders(members).length;
          })
        );
        await handOver(leader, members.find((each) => each !== leader));
        assertEquals(leadersAtAbort, 0, String(handOver));
      })
    ),
  );
});
