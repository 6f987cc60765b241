import { testCopies } from "./copy_parts.ts";

testCopies(0, 8);
// In these seeds, an unlisted peer is found to be on another store sooner than the listed one.
for (const offset of [45, 73]) testCopies(offset, 1, ["refusal"]);
