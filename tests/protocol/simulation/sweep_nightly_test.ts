import { FIRST, PART, SEEDS, testPart } from "./sweep_parts.ts";

for (let from = FIRST; from < FIRST + SEEDS; from += PART) testPart(from, PART);
