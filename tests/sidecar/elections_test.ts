import { assertEquals, assertMatch } from "@std/assert";
import { statusLines } from "../../src/cli/commands/status.ts";
import { until } from "../../support/harness/waiting.ts";
import { withSidecar } from "./serving.ts";

Deno.test("a sidecar stands in named elections, lists them, and answers for each as for the default one", async () => {
  await withSidecar({ elections: ["reports", "invoices"] }, async ({ get, sidecar }) => {
    await until("it leads both", () => sidecar.elections().filter(({ leading }) => leading).length === 2);
    const elections = await (await get("/elections")).json();
    const token = sidecar.standing("invoices")?.token;
    assertEquals(elections.map(({ name, leading }: Record<string, unknown>) => [name, leading]), [
      ["invoices", true],
      ["reports", true],
    ]);
    assertEquals((await (await get("/state")).json()).elections, elections);
    const answer = await get("/elections/invoices/leader");
    assertEquals(answer.status, 200);
    const { leader, ...rest } = await answer.json();
    assertEquals([leader.id, rest], ["m0", { leading: true, token }]);
    const other = await get("/elections/nobody%20stands/leader");
    assertEquals([other.status, await other.json()], [503, { leading: false, token: null, leader: null }]);
  });
});

Deno.test("resigning a named lead over HTTP requires the token", async () => {
  await withSidecar({ elections: ["invoices"], resignToken: "s3cret" }, async ({ get, sidecar, democracy }) => {
    const election = sidecar.standing("invoices")!;
    await until("it leads", () => election.isLeader());
    const resign = async (name: string, token: string): Promise<number> => {
      const headers = { authorization: `Bearer ${token}` };
      const answer = await get(`/elections/${name}/resign`, { method: "POST", headers });
      await answer.body?.cancel();
      return answer.status;
    };
    assertEquals(await resign("invoices", "wrong"), 401);
    assertEquals(await resign("reports", "s3cret"), 404);
    assertEquals(election.isLeader(), true);
    assertEquals(await resign("invoices", "s3cret"), 200);
    assertEquals([election.isLeader(), democracy.isLeader()], [false, true], "the default lead stays");
  });
});

Deno.test("a lead that the sidecar has not entered, as under exec, is reported and cannot be resigned", async () => {
  await withSidecar({ resignToken: "s3cret" }, async ({ get, democracy }) => {
    const mail = democracy.election("mail");
    await until("it leads", () => mail.isLeader());
    const answer = await get("/elections/mail/leader");
    const { leading, token } = await answer.json();
    assertEquals([answer.status, leading, token], [200, true, mail.token]);
    await democracy.resign();
    const status = statusLines(await (await get("/state")).json()).join("\n");
    assertMatch(status, /does not lead the default election, but leads a named one[^]*led by this member: 1,/u);
    const refusal = await get("/elections/mail/resign", {
      method: "POST",
      headers: { authorization: "Bearer s3cret" },
    });
    await refusal.body?.cancel();
    assertEquals([refusal.status, mail.token], [404, token]);
  });
});

Deno.test("changes in named elections are reported as server-sent events, with the election", async () => {
  await withSidecar({ elections: ["invoices"] }, async ({ get, sidecar }) => {
    await until("it leads", () => sidecar.standing("invoices")!.isLeader());
    const { body } = await get("/events", { headers: { "last-event-id": "none" } });
    const reader = body!.getReader();
    await sidecar.standing("invoices")!.resign();
    let text = "";
    for (let chunks = 0; chunks < 100 && !text.includes("event: resigned"); chunks++) {
      const { value } = await reader.read();
      text += new TextDecoder().decode(value);
    }
    await reader.cancel();
    assertMatch(text, /event: resigned\nid: [^\n]+\ndata: {"type":"resigned","at":"[^"]+","election":"invoices"/);
  });
});
