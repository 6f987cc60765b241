import { assertEquals } from "@std/assert";
import { simulateWith } from "../mutants/plant.ts";
import { WITNESS } from "../mutants/witness.ts";

for (const { bug, changes, scene, check = "two-leaders" } of WITNESS) {
  Deno.test(`the scene of ${scene} finds: ${bug}`, async () => {
    const [found] = await simulateWith(changes, { scene, check });
    assertEquals(found?.check, check, found?.text);
  });
}
