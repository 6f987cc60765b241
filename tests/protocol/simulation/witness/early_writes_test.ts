/** The kernel refuses a write that policy asks for before its wait is over. */

import { assertThrows } from "@std/assert";
import { OUTAGE, ScriptedWitness } from "./scripted_witness.ts";

const WAITS = {
  "a set is dropped once it has lapsed": (stage) => stage.announce(stage.b),
  "only a blank replaces a lost record"(stage) {
    stage.register.erase();
    stage.run(300);
    stage.write(stage.b, () => "blank");
  },
};

for (const [rule, beginWait] of Object.entries(WAITS)) {
  Deno.test(`new voters wait for the outage: ${rule}`, () => {
    const replaceAfter = (ms: number): void => {
      const stage = new ScriptedWitness({});
      stage.found([stage.a]);
      stage.exile(stage.a);
      beginWait(stage);
      stage.run(ms);
      stage.write(stage.b, () => ({ keep: [], append: stage.setOf([stage.b]), notice: false }));
    };
    replaceAfter(OUTAGE);
    assertThrows(() => replaceAfter(0.8 * OUTAGE), Error, rule);
  });
}
