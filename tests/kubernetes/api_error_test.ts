import { assertEquals, assertMatch } from "@std/assert";
import { adviceOn, ApiError, errorOfAnswer } from "../../src/kubernetes/api_error.ts";

Deno.test("a line break in the server's message reads as a space, and other control characters are escaped", () => {
  const body = JSON.stringify({ kind: "Status", code: 403, message: "denied by a policy:\n  no leases\x1b[2J\n" });
  assertEquals(errorOfAnswer(403, body).message, "denied by a policy: no leases\\u001b[2J");
});

Deno.test("only a 403 that a Role can fix gets the advice to grant rights", () => {
  const blamesRole = (why) => adviceOn(new ApiError(403, "", `"admission-quota" is forbidden: ${why}`), "") === "";
  const reasons = {
    'User "app" cannot update resource "leases"': true,
    "endpoint address 10.128.0.7 is not allowed": true,
    "exceeded quota: leases, requested: count/leases.coordination.k8s.io=1": false,
    "status unknown for quota: leases": false,
    'admission webhook "policy.example" denied the request': false,
    "ValidatingAdmissionPolicy 'labels' with binding 'labels' denied request": false,
    "unable to create new content in namespace shop because it is being terminated": false,
  };
  for (const [why, expected] of Object.entries(reasons)) assertEquals(blamesRole(why), expected, why);
});

Deno.test("only the API server's own 401 names a recreated ServiceAccount", () => {
  const messageOf = (code) => errorOfAnswer(code, JSON.stringify({ kind: "Status", code, message: "No" })).message;
  assertMatch(messageOf(401), /^No .*ServiceAccount was recreated/);
  assertEquals(messageOf(403), "No");
  assertEquals(errorOfAnswer(401, "Log in").message, 'HTTP 401, "Log in"');
});
