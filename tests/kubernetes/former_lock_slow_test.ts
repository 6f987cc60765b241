import { assertEquals, assertGreaterOrEqual } from "@std/assert";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import { localPorts } from "../../src/ipc/port.ts";
import { ThreadKeeper } from "../../src/relay/worker/keeper.ts";
import { runBlocked } from "../../support/harness/blocked.ts";
import { FakeApiServer } from "./fake/api_server.ts";
import { inPod, WITH_LOCK } from "./locked_pod.ts";

const LOCK = "/apis/coordination.k8s.io/v1/namespaces/shop/leases/old";

Deno.test("the witness's thread neither takes nor creates the former lock", async () => {
  await using api = await FakeApiServer.start();
  const { server, serviceAccount } = api.options;
  let keeper;
  traitsOf(inPod("lease/old", { server, serviceAccount }).witness).thread.locate()({
    post: ({ recipe }) => keeper = new ThreadKeeper(recipe),
  });
  using _ = { [Symbol.dispose]: () => keeper.dismiss(0) };
  const [near, far] = localPorts();
  let onAnswer;
  keeper.serve(0, far);
  near.receive(({ type, answer, reason }) => type === "joined" || onAnswer(answer ?? { error: reason }));
  near.post({ type: "join", cluster: "app", timeout: 1000, need: "lasting" });
  const read = async () => {
    const { error } = await new Promise((resolve) => (onAnswer = resolve, near.post({ type: "witness", ticket: {} })));
    return [error, api.get(LOCK)?.spec?.holderIdentity];
  };
  const refusal = 'the main thread is blocked, and only it may take the former lock lease/old in namespace "shop"';
  // An old pod may lead under a lock that is missing, and an ineligible member must leave a released one alone.
  assertEquals(await read(), [refusal, undefined]);
  api.put(LOCK, { spec: { holderIdentity: "" } });
  assertEquals(await read(), [refusal, ""]);
  api.put(LOCK, { spec: { holderIdentity: "democracy/shop/app" } });
  assertEquals(await read(), [undefined, "democracy/shop/app"]);
  api.delete(LOCK);
  assertEquals(await read(), [refusal, undefined]);
});

Deno.test("the witness's thread renews the former lock for a blocked leader", async () => {
  await using api = await FakeApiServer.start();
  api.put(LOCK, { spec: {} });
  assertEquals(await runBlocked([api.options.server, api.options.serviceAccount], WITH_LOCK), "kept\n");
  const count = (kind, name) => api.requests(kind).filter(({ path }) => path.endsWith(name)).length;
  assertGreaterOrEqual(count("write", "/old"), count("get", "/app") - 2);
});
