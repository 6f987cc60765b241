import { assertEquals } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { collecting } from "../../support/harness/logged.ts";

const DECLARATIONS = {
  runOnce: (member, work) => runOnce(member, "export", work).catch(() => {}),
  "a schedule": (member, work) => schedule(member, "export", "* * * * * *", work, { catchUp: "none" }),
};

for (const [kind, declare] of Object.entries(DECLARATIONS)) {
  for (const lasts of [100, 40_000]) {
    Deno.test(`${kind} that kills its member after ${lasts} ms is taken over at once, and then after 30 s`, async () => {
      await using network = memoryNetwork();
      const [witness, runs, warnings, waits] = [network.witness(), [], [], []];
      const logger = collecting(warnings, ["warn"]);
      const members = network.cluster(5, { cluster: "shop", witness, logger });
      await network.advance(20_000);
      for (const member of members) declare(member, ({ attempt }) => new Promise(() => runs.push({ member, attempt })));
      for (const index of [0, 1]) {
        const { member } = await network.until(() => runs[index]);
        await network.advance(lasts);
        network.crash(member);
        const crashedAt = network.now;
        await network.until(() => runs[index + 1], { within: 60_000 });
        waits.push(Math.floor((network.now - crashedAt) / 3000) * 3);
      }
      assertEquals([waits, runs.map(({ attempt }) => attempt)], [[0, 30], [1, 2, 3]]);
      assertEquals(warnings.filter((text) => text.includes("the job may be the cause")).length, 1);
    });
  }
}

Deno.test("restarts do not begin the wait after a second crash anew", async () => {
  await using network = memoryNetwork();
  const [witness, runs] = [network.witness(), []];
  const start = (host) => {
    const member = network.join({ cluster: "shop", source: `10.0.0.${host}:1`, witness });
    DECLARATIONS.runOnce(member, () => new Promise(() => runs.push(host)));
    return member;
  };
  for (const host of [1, 2]) {
    const member = start(host);
    await network.until(() => runs.includes(host), { within: 60_000 });
    network.crash(member);
  }
  for (let host = 3; host < 6; host++) {
    await using _member = start(host);
    await network.advance(25_000);
  }
  assertEquals(runs.slice(0, 3), [1, 2, 4]);
});
