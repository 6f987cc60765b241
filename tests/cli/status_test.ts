import { assert, assertEquals } from "@std/assert";
import { listen } from "../../src/sidecar/mod.ts";
import { isPrintable } from "../../src/base/printable.ts";
import { runCli } from "../../support/harness/command.ts";

/** A response from a hostile server posing as a sidecar. */
const HOSTILE = {
  id: "m0\x1b[2J",
  cluster: "jobs\u202e",
  source: "127.0.0.1:1\x9b2J",
  leading: false,
  token: null,
  remaining: 0,
  leader: { id: "m1\nm2 at 10.0.0.9:1 leads", source: "127.0.0.1:2", token: 1, since: "\x07" },
  members: [{ id: "m1\r*", source: "\u2028", weight: 1, eligible: true, voter: true, leader: true }],
  quorum: { needed: 1, reachable: 1, voters: [], why: null },
  elections: [],
};

Deno.test("status escapes the response", async () => {
  const { address, close } = await listen(() => Response.json(HOSTILE), { host: "127.0.0.1", port: 0 });
  try {
    const text = await runCli(["status", address]);
    assertEquals(text.code, 0);
    const lines = text.stdout.split("\n");
    assertEquals(
      lines.length,
      5,
      `a line for itself, the leader, the voters and the member: ${JSON.stringify(text.stdout)}`,
    );
    for (const line of lines) assert(isPrintable(line), JSON.stringify(line));
    const json = await runCli(["status", address, "--json"]);
    assert(isPrintable(json.stdout.trimEnd()));
    assertEquals(JSON.parse(json.stdout), HOSTILE);
  } finally {
    await close();
  }
});

Deno.test("status escapes text quoted in errors", async () => {
  const { address, close } = await listen(() => new Response("\x1b[2J\u202e\n\n"), { host: "127.0.0.1", port: 0 });
  try {
    const { code, stderr } = await runCli(["status", address]);
    assertEquals(code, 69);
    for (const line of stderr.split("\n")) assert(isPrintable(line), JSON.stringify(line));
  } finally {
    await close();
  }
});

Deno.test("status lists twenty named elections, those without a leader first", async () => {
  const elections = Array.from({ length: 25 }, (_, n) => (
    { name: `job-${n}`, leading: n < 2, leader: n === 24 ? null : { id: "m0", token: 7 } }
  ));
  const { address, close } = await listen(() => Response.json({ ...HOSTILE, elections }), {
    host: "127.0.0.1",
    port: 0,
  });
  try {
    const lines = (await runCli(["status", address])).stdout.trimEnd().split("\n").slice(-22);
    assertEquals([...lines.slice(0, 3), lines.at(-1)], [
      "named elections: 25, led by this member: 2, without a leader: 1",
      "  job-24  no leader",
      "  job-0   m0, token 7",
      "  and 5 more; --json lists all",
    ]);
  } finally {
    await close();
  }
});

Deno.test("status shows the voters and the witness by the sidecar's clock, and its error as text", async () => {
  const voter = { self: false, state: "votes", since: null, until: null, reason: null };
  const voters = [{ ...voter, id: "m1", source: "10.0.0.1:1" }, { ...voter, id: null, source: "10.0.0.2:1" }];
  const away = {
    isAway: true,
    error: "refused\nwitness: fine\x1b[2J",
    version: 4,
    lastContact: "2020-01-01T00:00:00.000Z",
    lastsUntil: "2020-01-01T00:01:41.000Z",
    outageReason: "The outage is long\nwitness: fine",
  };
  const unread = { isAway: false, error: null, version: null, lastContact: null, lastsUntil: null };
  const answers = [{ voters, witness: away, why: null }, { voters: [], witness: unread, why: "No answer" }];
  const answer = (): Response =>
    Response.json({
      ...HOSTILE,
      at: "2020-01-01T00:00:30.000Z",
      quorum: { needed: 2, reachable: 2, ...answers.shift() },
    });
  const { address, close } = await listen(answer, { host: "127.0.0.1", port: 0 });
  const lines = async (): Promise<string[]> => (await runCli(["status", address])).stdout.split("\n").slice(3, -2);
  try {
    assertEquals(await lines(), [
      "voters in version 4 of the record: m1 at 10.0.0.1:1, 10.0.0.2:1",
      "witness: AWAY, last answer 30 s ago; the cluster can go on without it for 71 s, until 2020-01-01T00:01:41.000Z",
      "The outage is long\\u000awitness: fine",
      "witness error: refused\\u000awitness: fine\\u001b[2J",
    ]);
    assertEquals(await lines(), [
      "No answer",
      "voters: none recorded",
      "witness: no answer yet; nobody can lead until it confirms the voters",
    ]);
  } finally {
    await close();
  }
});
