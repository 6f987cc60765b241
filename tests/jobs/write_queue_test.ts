import { assertEquals } from "@std/assert";
import { JobError } from "../../src/base/errors.ts";
import { WriteQueue } from "../../src/jobs/records/write_queue.ts";

Deno.test("two failures of the store in a row fail the writes that wait, but no later ones", async () => {
  const queue = new WriteQueue();
  const outcomes = (...results) =>
    Promise.all(
      results.map((result) =>
        queue.run(() => result instanceof Error ? Promise.reject(result) : Promise.resolve(result))
          .catch(({ message }) => message)
      ),
    );
  const [a, b, refusal] = [new Error("a"), new Error("b"), new JobError("refused")];
  assertEquals(await outcomes(a, 1, a, refusal, a, 2), ["a", 1, "a", "refused", "a", 2]);
  assertEquals(await outcomes(a, b, 1, 2), ["a", "b", "b", "b"]);
  assertEquals(await outcomes(1), [1]);
});
