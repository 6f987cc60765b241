import { assertEquals, assertRejects } from "@std/assert";
import { errorOfAnswer } from "../../src/kubernetes/api_error.ts";
import { ApiObject } from "../../src/kubernetes/api_object.ts";

const { signal } = new AbortController();

Deno.test("every request names the object in its path, and a rehearsal is a dry run", async () => {
  const sent = [];
  const client = { request: ({ method = "GET", path, query }) => Promise.resolve(sent.push([method, path, query])) };
  await new ApiObject(client, "lease", "shop", "app").read(signal);
  const endpoints = new ApiObject(client, "endpoints", "shop", "app");
  await endpoints.write({}, signal);
  await endpoints.rehearse({}, signal);
  assertEquals(sent, [
    ["GET", "/apis/coordination.k8s.io/v1/namespaces/shop/leases/app", undefined],
    ["PUT", "/api/v1/namespaces/shop/endpoints/app", undefined],
    ["PUT", "/api/v1/namespaces/shop/endpoints/app", { dryRun: "All" }],
  ]);
});

Deno.test("only the API server's own 404 means that the object is missing", async () => {
  const read = (text) =>
    new ApiObject({ request: () => Promise.reject(errorOfAnswer(404, text)) }, "lease", "shop", "app").read(signal);
  assertEquals(await read(JSON.stringify({ kind: "Status", code: 404, reason: "NotFound" })), undefined);
  await assertRejects(() => read("no such route"));
});
