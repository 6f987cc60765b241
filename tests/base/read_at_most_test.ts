import { assertEquals, assertThrows } from "@std/assert";
import { readAtMost } from "../../src/base/read_at_most.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

Deno.test("readAtMost() returns a file up to the limit, and nothing of a larger one", () => {
  const path = Deno.makeTempFileSync();
  try {
    for (const size of [0, 1, 65_536, 200_000]) {
      const bytes = Uint8Array.from({ length: size }, (_, index) => index % 251);
      Deno.writeFileSync(path, bytes);
      assertEquals(Uint8Array.from(readAtMost(path, size)!), bytes);
      if (size > 0) assertEquals(readAtMost(path, size - 1), undefined);
    }
  } finally {
    Deno.removeSync(path);
  }
  assertThrows(() => readAtMost(path, 1), Error, "ENOENT");
});

Deno.test(skipIf(LACKS.unixFiles, "readAtMost() stops reading a device without an end"), () => {
  assertEquals(readAtMost("/dev/zero", 100_000), undefined);
});
