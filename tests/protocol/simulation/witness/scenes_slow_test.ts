import { assertEquals } from "@std/assert";
import { playScene, SCENES } from "./scenes.ts";
import { type Member, type ScriptedWitness, TIMEOUT } from "./scripted_witness.ts";

for (const [name, scene] of Object.entries(SCENES)) {
  Deno.test(`every promise holds with ${name}`, () => assertEquals(playScene(scene)?.message, undefined));
}

function foundAlone(stage: ScriptedWitness, member: Member): void {
  stage.write(member, () => ({ found: stage.setOf([member]) }));
}

/** `b` has taken over from `a`, which has seen nothing of it. */
function replaceUnseen(stage: ScriptedWitness): void {
  stage.found([stage.a]);
  stage.exile(stage.a);
  stage.announce(stage.b);
  stage.usurp(stage.b);
  stage.takesOver(stage.b);
  stage.policies.clear();
  stage.register.heal();
}

/** What the manual names as beyond the promises. */
const LIMITS: Record<string, (stage: ScriptedWitness) => void> = {
  "a witness that writes without comparing"(stage) {
    stage.register.flaws.compares = false;
    stage.exile(stage.b);
    stage.found([stage.a]);
    stage.register.heal();
    foundAlone(stage, stage.b);
  },
  "a newcomer that is cut off, and founds at once after a deletion"(stage) {
    const { a, b, world } = stage;
    stage.found([a]);
    world.separate([b]);
    world.crash(b);
    stage.register.erase();
    stage.free.add(b);
    world.start(b);
  },
  "a witness that rolls back"(stage) {
    replaceUnseen(stage);
    stage.register.rollBack(2);
  },
  "a witness that reads from a lagging replica"(stage) {
    replaceUnseen(stage);
    stage.register.flaws.behind = 2;
  },
};

for (const [name, begin] of Object.entries(LIMITS)) {
  Deno.test(`the checker sees two leaders with ${name}`, () => {
    const play = (stage: ScriptedWitness): void => {
      begin(stage);
      stage.run(2 * TIMEOUT);
    };
    assertEquals(playScene({ play, witness: { checksLemma: false } })?.check, "two-leaders");
  });
}
