/** What the host's proofs of an end allow, and what they do not. */

import { assert, assertEquals, assertGreater, assertLess } from "@std/assert";
import { ScriptedWitness, TIMEOUT } from "./scripted_witness.ts";

const AT_ONCE = TIMEOUT / 20;

/** Members with the real policy, of which `a` leads. No proof arrives unless the test sends it. */
function running(size) {
  const stage = new ScriptedWitness({ witness: { hasPlaces: false, proofDelay: 1e9 } });
  for (const member of stage.world.machines.slice(size)) stage.world.crash(member);
  for (const member of stage.world.machines) stage.free.add(member);
  stage.run(5 * TIMEOUT);
  assert(stage.a.believes(stage.world.now));
  assertEquals(stage.register.record.sets.map(({ voters }) => voters.length), [size]);
  return stage;
}

function vacancy(stage) {
  const { world } = stage;
  const since = world.now;
  stage.until("one leads", () => world.judge.believers(world.now).length > 0);
  return world.now - since;
}

/** Kills `a`, and tells the others. */
function prove(stage, how) {
  const { a, b, c, world } = stage;
  const place = stage.register.record.sets[0].voters.find(({ boot }) => boot === a.boot).place;
  world.crash(a);
  for (const member of [b, c]) {
    world.command(member, { kind: "ends", ended: [], gone: [], isAlone: false, [how]: [place] });
  }
}

for (const size of [2, 3]) {
  Deno.test(`of ${size}, a leader that is gone is replaced at once`, () => {
    const stage = running(size);
    prove(stage, "gone");
    assertLess(vacancy(stage), AT_ONCE);
  });

  Deno.test(`of ${size}, a leader whose lease may still be in use is replaced when its votes have expired`, () => {
    const stage = running(size);
    const { a, world } = stage;
    const left = (a.view.deadline - a.clock.monotonicAt(world.now)) / a.plan.rate;
    prove(stage, "ended");
    assertGreater(vacancy(stage), left);
  });

  Deno.test(`a member that starts after all ${size} have gone leads at once`, () => {
    const stage = running(size);
    for (const member of stage.world.machines) stage.world.crash(member);
    stage.world.start(stage.b);
    assertLess(vacancy(stage), AT_ONCE);
  });
}

Deno.test("a killed peer whose end is proved is removed, but has not said that it leaves", () => {
  const stage = running(3);
  const removals = [];
  stage.tamper = (_, effect) => {
    if (effect.kind === "removed") removals.push(effect.hasLeft);
    return effect;
  };
  prove(stage, "gone");
  stage.run(AT_ONCE);
  assertEquals(removals, [undefined, undefined]);
});

Deno.test("a member that starts alone founds at once", () => {
  const stage = new ScriptedWitness({ witness: { hasPlaces: false, proofDelay: 0, size: 1 } });
  stage.world.crash(stage.a);
  stage.free.add(stage.a);
  stage.world.start(stage.a);
  assertLess(vacancy(stage), AT_ONCE);
});
