import { assertEquals } from "@std/assert";
import { errorOfAnswer } from "../../src/kubernetes/api_error.ts";

Deno.test("a line break in the server's message reads as a space, and other control characters are escaped", () => {
  const body = JSON.stringify({ kind: "Status", code: 403, message: "denied by a policy:\n  no leases\x1b[2J\n" });
  assertEquals(errorOfAnswer(403, body).message, "denied by a policy: no leases\\u001b[2J");
});
