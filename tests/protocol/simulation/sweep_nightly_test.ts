import { FIRST, PART, SEEDS, testParts } from "./sweep_parts.ts";

testParts(FIRST + PART, SEEDS / PART - 1);
