import { assert } from "@std/assert";
import { lookUpPause } from "../../src/discovery/look_up_pause.ts";

Deno.test("the pause is the refresh after a success, and doubles up to it after failures", () => {
  for (const [failures, expected] of [1000, 200, 400, 800, 1000, 1000].entries()) {
    const pause = lookUpPause(failures, 200, 1000);
    assert(pause >= 0.8 * expected && pause <= 1.21 * expected, `${pause} ms after ${failures} failures`);
  }
});
