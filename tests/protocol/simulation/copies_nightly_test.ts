import { testCopies } from "./copy_parts.ts";

for (let from = 100; from < 300; from += 50) testCopies(from, 50);
