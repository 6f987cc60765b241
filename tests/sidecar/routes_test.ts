/** The statuses and effects of the routes, on a stub of the sidecar and without a server. */

import { assertEquals } from "@std/assert";
import { HandOverError } from "../../src/base/errors.ts";
import { createApp } from "../../src/sidecar/app.ts";
import { WATCHER_HEADER } from "../../src/sidecar/http_address.ts";
import { busyMember } from "../api/closing_member.ts";

const POST = { method: "POST", headers: { authorization: "Bearer sesame" } };

/** Returns a function that resolves with the status and the body of a response. */
function asking(sidecar, options = { resignToken: "sesame" }) {
  const app = createApp(sidecar, options);
  return async (path, init?) => {
    const response = await app.fetch(new Request(`http://localhost${path}`, init), { client: "::1" });
    const isJson = response.headers.get("content-type") === "application/json";
    return [response.status, await (isJson ? response.json() : response.text())];
  };
}

/** A leader that lists the changes that are asked of it. It refuses them with its `error`, if it has one. */
function leader() {
  const calls = [];
  const call = (argument) => democracy.error ? Promise.reject(democracy.error) : void calls.push(argument);
  const nodes = () => ({ a: { eligible: calls.at(-1).eligible } });
  const democracy = { id: "a", isLeader: () => true, resign: call, update: call, nodes };
  return { calls, democracy, standing: (name) => name === "mail" ? democracy : undefined };
}

Deno.test("each route answers from its own source, and an unknown one with the leader's name", async () => {
  const lead = (leading, token) => ({ leading, token, leader: null });
  const polled = [];
  const ask = asking({
    lead: () => lead(true, 7),
    election: (name) => lead(false, name),
    notePoll: (_client, name = "default") => polled.push(name),
    elections: () => [{ name: "listed" }],
    state: () => ({ members: "members" }),
    heldState: () => "held",
    metrics: () => "metrics",
    leaderName: () => "a",
    events: (lastId, client) => new Blob([lastId, client]).stream(),
    naisEvents: () => undefined,
  });
  assertEquals(await ask("/leader"), [200, lead(true, 7)]);
  assertEquals(await ask("/elections/a/b/leader"), [503, lead(false, "a/b")]);
  assertEquals(await ask("/elections"), [200, [{ name: "listed" }]]);
  for (const name of ["members", "metrics"]) assertEquals(await ask(`/${name}`), [200, name]);
  assertEquals(await ask("/state"), [200, "held"]);
  assertEquals(await ask("/state", { headers: { [WATCHER_HEADER]: "1" } }), [200, { members: "members" }]);
  assertEquals(await ask("/events", { headers: { "last-event-id": "5" } }), [200, "5::1"]);
  assertEquals([(await ask("/sse"))[0], (await ask("/elections/a"))[0]], [503, 404]);
  assertEquals(await ask("/other"), [200, '{"name":"a"}']);
  assertEquals(polled, ["default", "a/b", "listed", "default"]);
});

Deno.test("a member is healthy while its loop is alive, and ready only if it is healthy too", async () => {
  for (
    const [alive, ready, expected] of [[true, true, [200, 200]], [true, false, [200, 503]], [false, true, [503, 503]]]
  ) {
    const ask = asking({ alive, ready });
    assertEquals([(await ask("/healthz"))[0], (await ask("/readyz"))[0]], expected);
  }
});

Deno.test("a change needs a configured token, a POST, that token and a known host", async () => {
  const sidecar = leader();
  const withHeaders = (headers) => ({ ...POST, headers });
  for (const path of ["/resign", "/elections/mail/resign", "/cordon", "/uncordon"]) {
    const answers = await Promise.all([
      asking(sidecar, {})(path, POST),
      asking(sidecar)(path, { ...POST, method: "GET" }),
      asking(sidecar)(path, withHeaders({})),
      asking(sidecar)(path, withHeaders({ authorization: "Bearer sesam" })),
      asking(sidecar)(path, withHeaders({ ...POST.headers, host: "other.example" })),
    ]);
    assertEquals([answers.map(([status]) => status), sidecar.calls], [[403, 405, 401, 401, 403], []], path);
  }
});

Deno.test("a change reaches the member, and a refusal is a conflict", async () => {
  const sidecar = leader();
  const ask = asking(sidecar);
  assertEquals(await ask("/resign?to=b", POST), [200, { resigned: true }]);
  assertEquals(await ask("/elections/mail/resign", POST), [200, { resigned: true }]);
  assertEquals(await ask("/cordon", POST), [200, { id: "a", eligible: false }]);
  assertEquals(await ask("/uncordon", POST), [200, { id: "a", eligible: true }]);
  assertEquals((await ask("/elections/other/resign", POST))[0], 404);
  sidecar.democracy.error = new HandOverError("no");
  for (const path of ["/resign", "/cordon"]) assertEquals(await ask(path, POST), [409, { error: "no" }]);
  Object.assign(sidecar.democracy, { error: undefined, isLeader: () => false });
  assertEquals((await ask("/resign", POST))[0], 409);
  assertEquals(sidecar.calls, [{ to: "b" }, { to: undefined }, { eligible: false }, { eligible: true }]);
});

Deno.test("a closing member can be neither cordoned nor uncordoned", async () => {
  await using scene = await busyMember();
  await scene.reach("work ending");
  const ask = asking({ democracy: scene.member });
  const answers = await Promise.all([ask("/cordon", POST), ask("/uncordon", POST)]);
  assertEquals(answers, Array(2).fill([409, { error: "Cannot update: member-0 was closed" }]));
});
