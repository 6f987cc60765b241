/** A forwarded request is confirmed only by a leader that can have run it. Members run in virtual time, servers do not. */

import { assertEquals, assertMatch } from "@std/assert";
import { onLeader } from "../../src/http/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";

const nothing = () => {};
const loop = (election) => void election.whileLeading(nothing);
const probes = (status = 200) => () => new Response("ok", { status });

/**
 * A leader that runs `program`, and a follower with routes. `program` returns the handler of the leader's server.
 * Resolves with the response to a POST, and the warnings.
 */
async function post(name, program, ownWork = nothing) {
  await using network = memoryNetwork();
  const { logger, warnings } = logged();
  const members = network.cluster(3, { logger });
  const [leader, follower] = members.map((each) => name ? each.election(name, { rank: "weight" }) : each);
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, program(leader));
  await members[0].update({ metadata: { url: `http://127.0.0.1:${server.addr.port}` } });
  await members[1].update({ eligible: false });
  ownWork(follower);
  await network.until(() => leader.isLeader());
  await network.advance(1000);
  const forward = onLeader(follower, () => new Response("ran on the follower"), { hold: 0 });
  const response = await forward(new Request("http://shop.test/orders", { method: "POST" }));
  return { status: response.status, body: await response.text(), warnings };
}

for (const name of [undefined, "outbox"]) {
  const kind = name ?? "default";
  for (const [what, ownWork] of Object.entries({ "only routes": nothing, "the loop too": loop })) {
    Deno.test(`${kind}: a 200 from a loop without routes becomes a 502, on a follower with ${what}`, async () => {
      const { status, body, warnings } = await post(name, (leader) => (loop(leader), probes()), ownWork);
      assertEquals([status, warnings.length], [502, 1]);
      assertMatch(body, /does not serve these routes.*an election of their own/u);
      assertMatch(warnings[0], /has no wrapper.*election\("web"\)/u);
    });
  }

  Deno.test(`${kind}: so does a 200 from a leader that has nothing in the election`, async () => {
    assertEquals((await post(name, () => probes())).status, 502);
  });

  Deno.test(`${kind}: so does a 200 from a loop that resigns as it answers`, async () => {
    const program = (leader) => (loop(leader), () => leader.resign().then(probes()));
    assertEquals((await post(name, program)).status, 502);
  });

  const PASSES = {
    "another status": [404, (leader) => (loop(leader), probes(404))],
    "the answer of a task": [200, (leader) => (void leader.lead(nothing), probes())],
    "the answer of a wrapper": [200, (leader) => (loop(leader), onLeader(leader, probes()))],
    "the answer of a wrapper without a loop, which the request has created": [
      200,
      (leader) => (request) => onLeader(leader, probes())(request),
    ],
    "the answer of a wrapper that the request has created": [
      200,
      (leader) => (loop(leader), (request) => onLeader(leader, probes())(request)),
    ],
  };
  for (const [what, [expected, program]] of Object.entries(PASSES)) {
    Deno.test(`${kind}: ${what} passes`, async () => {
      assertEquals(await post(name, program), { status: expected, body: "ok", warnings: [] });
    });
  }
}
