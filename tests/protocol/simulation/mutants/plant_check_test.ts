import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { groupOf } from "../../../../scripts/test/groups.ts";
import { DIFFERENCES, JOB_DIFFERENCES } from "../../model/differences.ts";
import { EQUIVALENT } from "./equivalent.ts";
import { JOBS } from "./jobs.ts";
import { MUTANTS, OUTSIDE_KERNEL } from "./mod.ts";
import { mutate } from "./plant.ts";
import { WITNESS } from "./witness.ts";

Deno.test("every mutant can still be planted", () => {
  const ofModels = [DIFFERENCES, JOB_DIFFERENCES].flatMap(Object.entries).map(([bug, changes]) => ({ bug, changes }));
  const stale = [...MUTANTS, ...WITNESS, ...JOBS, ...EQUIVALENT, ...ofModels].flatMap(({ bug, changes }) => {
    try {
      mutate(changes);
      return [];
    } catch (error) {
      return [`${bug}: ${(error as Error).message}`];
    }
  });
  assertEquals(stale, [], "mutants that no longer fit the code");
});

Deno.test("every test that a mutant names exists", () => {
  const paths = new Set([...MUTANTS, ...JOBS].flatMap(({ byTests }) => byTests ?? []));
  assertEquals([...paths].filter((path) => !existsSync(new URL(`../../../../${path}`, import.meta.url))), []);
});

Deno.test("each place on which safety rests has a mutant that a quick test finds", () => {
  const isQuick = ({ byTests }) => byTests?.endsWith("_test.ts") && groupOf(byTests) === "quick";
  assertEquals(OUTSIDE_KERNEL.filter((mutant) => !isQuick(mutant)).map(({ bug }) => bug), []);
  const page = Deno.readTextFileSync(new URL("../../../../docs/internals/protocol.md", import.meta.url));
  const [section] = page.split("### What else safety rests on")[1].split("\n#");
  const places = section.match(/[^|]+(?=\|$)/gmu).flatMap((cell) => cell.match(/(?<=`)[\w/.]+(?=`)/gu) ?? []);
  assert(places.includes("ipc/lease_view.ts"), `the table should be found: ${places}`);
  const planted = MUTANTS.filter(isQuick).flatMap(({ changes }) => [...mutate(changes).keys()]);
  assertEquals(places.filter((place) => !planted.some((path) => path.startsWith(`src/${place}`))), []);
});
