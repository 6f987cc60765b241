import { assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { EQUIVALENT } from "./equivalent.ts";
import { JOBS } from "./jobs.ts";
import { MUTANTS } from "./mod.ts";
import { mutate } from "./plant.ts";
import { WITNESS } from "./witness.ts";

Deno.test("every mutant can still be planted", () => {
  const stale = [...MUTANTS, ...WITNESS, ...JOBS, ...EQUIVALENT].flatMap(({ bug, changes }) => {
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
