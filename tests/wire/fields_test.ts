import type { Steps } from "../../src/wire/fields.ts";

Deno.test("an optional message field without a step does not compile", () => {
  // @ts-expect-error: `zone` has no step.
  void ({ id: 0 } satisfies Steps<{ id: string; zone?: string }>);
});
