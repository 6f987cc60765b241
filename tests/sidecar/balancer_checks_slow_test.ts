import { assertEquals } from "@std/assert";
import { QUICK } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";
import { exchange } from "./raw_http.ts";
import { withSidecar } from "./serving.ts";

const METHODS = ["GET", "HEAD", "OPTIONS", "POST", "PUT", "DELETE"];
const ELECTIONS = ["db", "Team/db", "a/leader", "50% é"];

/** Returns the ways to write a path whose last segment is a word of the sidecar. */
function spellingsOf(path: string): string[] {
  return [
    path,
    `${path}/`,
    `${path}//?from=balancer`,
    path.replaceAll("/", "//"),
    path.replace(/\w+$/u, (word) => word.toUpperCase()),
    path.replace(/\w$/u, (letter) => `%${letter.charCodeAt(0).toString(16)}`),
  ];
}

const ABOUT_LEADING = [
  "/leader",
  "/elections/db/leader",
  "/elections/Team/db/leader",
  "/elections/Team%2Fdb/leader",
  "/elections/a/leader/leader",
  "/elections/50%25%20%C3%A9/leader",
].flatMap(spellingsOf);

async function assertStatus(address: string, paths: readonly string[], status: number): Promise<void> {
  for (const line of METHODS.flatMap((method) => paths.map((path) => `${method} ${path}`))) {
    const answer = await exchange(address, `${line} HTTP/1.0\r\n\r\n`);
    assertEquals(answer.status.split(" ")[1], String(status), line);
  }
}

Deno.test("a check about leading passes only on the leader, however it is written", async () => {
  await withSidecar({ elections: ELECTIONS, member: { timeout: 60_000 } }, async ({ address, sidecar, democracy }) => {
    await until("it leads all", () => ELECTIONS.every((name) => sidecar.election(name).leading));
    await assertStatus(address, ["/elections/team/db/leader", "/elections/%zz/leader", "/elections/a/leader"], 503);
    await assertStatus(
      address,
      ["/elections/db", "/elections//leader", "/elections/db/leader/x", "/elections%2Fdb"],
      404,
    );
    await assertStatus(address, ABOUT_LEADING, 200);
    await democracy.update({ eligible: false });
    await until("it leads none", () => !democracy.isLeader() && !sidecar.elections().some(({ leading }) => leading));
    await assertStatus(address, ABOUT_LEADING, 503);
    await assertStatus(address, ["/", "//", "/primary", "/leaders", "/electionsx/db", "/db/leader"], 200);
  });
});

Deno.test("the probes fail on a member that has ended, however they are written", async () => {
  await withSidecar({ member: QUICK }, async ({ address, sidecar, democracy }) => {
    const probes = ["/readyz", "/healthz"].flatMap(spellingsOf);
    await democracy.close();
    await until("the sidecar detects the stalled loop", () => !sidecar.alive);
    await assertStatus(address, probes, 503);
  });
});
