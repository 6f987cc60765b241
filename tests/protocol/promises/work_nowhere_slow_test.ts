/** Work that would run nowhere moves to another member, or is reported. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { FakeDemocracy, memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, TIMEOUT } from "./kinds.ts";

const untilAborted = ({ signal }) => aborted(signal);
const hang = () => new Promise(() => {});
const fail = (election) => election.lead(() => Promise.reject(new Error("broken"))).catch(() => {});

/** Three members, of which the first leads, and takes the lead back unless it is a last resort. */
async function favourite(kind, beforeLead?) {
  const [network, warnings] = [memoryNetwork(), []];
  const members = network.cluster(3, { logger: collecting(warnings) });
  const elections = members.map((each) => kind === "named" ? each.election("x", { rank: "weight" }) : each);
  let hasLed = false;
  void beforeLead?.(elections[0]).then(() => hasLed = true);
  await network.until(() => beforeLead ? hasLed : elections[0].isLeader());
  await network.advance(TIMEOUT);
  return {
    network,
    member: members[0],
    election: elections[0],
    aboutWork: () => warnings.filter((text) => text.includes("The work")),
    async winsAgain() {
      await network.advance(4 * TIMEOUT);
      for (const other of elections.slice(1)) void other.resign();
      await network.advance(TIMEOUT);
      return elections[0].isLeader();
    },
    [Symbol.asyncDispose]: () => network.close(),
  };
}

for (const kind of ["default", "named"]) {
  Deno.test(`${kind}: stuck work makes a last resort beside other work, until it ends`, async () => {
    await using scene = await favourite(kind);
    const { election, network } = scene;
    const stuck = Promise.withResolvers();
    void election.whileLeading(untilAborted);
    void election.whileLeading(() => stuck.promise);
    await network.advance(1);
    await election.resign();
    void election.whileLeading(untilAborted);
    assertEquals(await scene.winsAgain(), false);
    stuck.resolve();
    assertEquals(await scene.winsAgain(), true);
  });

  Deno.test(`${kind}: a member whose lead() has failed wins again while no peer has work`, async () => {
    await using scene = await favourite(kind, fail);
    assertEquals(await scene.winsAgain(), true);
  });

  const ABORTS = {
    "a hand-over": [/may overlap/, ({ election }) => election.resign()],
    "a lost lease": [/may overlap/, ({ network, member }) => network.partition([member])],
    "a cancel": [/keeps the lead/, (_, cancel) => cancel.abort()],
  };
  for (const method of ["lead", "whileLeading"]) {
    for (const [cause, [text, abort]] of Object.entries(ABORTS)) {
      Deno.test(`${kind}: ${method} that hangs after ${cause} gets one warning, and work that ends gets none`, async () => {
        for (const hangs of [true, false]) {
          await using scene = await favourite(kind);
          const { election, network } = scene;
          const cancel = new AbortController();
          const work = hangs ? hang : (lead) => untilAborted(lead).then(() => network.sleep(4900));
          for (const each of [work, work]) void election[method](each, cancel);
          await network.advance(1);
          void abort(scene, cancel);
          await network.advance(9 * TIMEOUT);
          assertEquals(scene.aboutWork().map((line) => text.test(line)), hangs ? [true] : []);
          if (hangs && cause === "a cancel") assert(election.isLeader(), "nobody may begin beside that work");
          await network.close();
          assertEquals(scene.aboutWork().length, Number(hangs));
        }
      });
    }
  }
}

Deno.test("slow calls of lead() that are cancelled one after the other share a warning", async () => {
  await using scene = await favourite("default");
  for (let call = 0; call < 3; call++) {
    const cancel = new AbortController();
    void scene.member.lead(() => (cancel.abort(), scene.network.sleep(6 * TIMEOUT)), cancel);
    await scene.network.advance(7 * TIMEOUT);
  }
  assertEquals(scene.aboutWork().length, 1);
});

Deno.test("the warning of a failure advises a named election only if other work was stopped", async () => {
  for (const hasOther of [true, false]) {
    await using scene = await favourite("default");
    await scene.member.lead(() => {});
    if (hasOther) void scene.member.whileLeading(() => {});
    void scene.member.whileLeading(() => Promise.reject(new Error("broken")));
    await scene.network.advance(1);
    const [warning] = scene.aboutWork();
    assertMatch(warning, /stands aside/);
    assertEquals(/other work .* was stopped.* named election/.test(warning), hasOther);
  }
});

Deno.test("cancelled work that is stuck makes a last resort once its lead has ended, until a new call", async () => {
  for (const order of [["cancel", "resign"], ["resign", "cancel"]]) {
    await using scene = await favourite("default");
    const { member, network } = scene;
    const cancel = new AbortController();
    void member.whileLeading(hang, cancel);
    for (const step of order) {
      await network.advance(2 * TIMEOUT);
      await (step === "cancel" ? cancel.abort() : member.resign());
    }
    assertEquals(await scene.winsAgain(), false);
    void member.whileLeading(untilAborted);
    assertEquals(await scene.winsAgain(), true);
  }
});

Deno.test("a member that wins again says so once, without a warning, if nothing restarts what its lead() had set up", async () => {
  const setUp = ({ signal }) => signal.addEventListener("abort", () => {});
  const programs = [
    [1, (member) => member.lead(setUp)],
    [0, (member) => member.lead(() => {})],
    [0, (member) => member.on("elected", () => member.lead(setUp))],
    [0, (member) => member.whileLeading(setUp)],
  ];
  for (const [count, program] of programs) {
    const [warnings, infos] = [[], []];
    await using fake = new FakeDemocracy({ logger: { ...collecting(warnings), info: (text) => infos.push(text) } });
    void program(fake);
    for (const act of ["elect", "lose", "elect", "lose", "elect"]) await fake[act]();
    assertEquals(
      [infos.filter((text) => text.includes("does not start again")).length, warnings],
      [count, []],
      `${program}`,
    );
  }
});
