/** The start-ups of the manual that catch `ClosedError`, in virtual time. */

import { assertEquals } from "@std/assert";
import { ClosedError } from "../../../mod.ts";
import * as jobs from "../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";

const AsyncFunction = (async () => {}).constructor;
const START = await docBlock("js", "// shop.mjs");

/** Runs a program, and closes its member at `moment`. Resolves with what the program has done. */
async function closedAt(text, moment, isFailing = false) {
  await using network = memoryNetwork();
  const [done, witness] = [[], network.witness()];
  const [democracy] = network.cluster(1, { cluster: "shop", witness });
  const migrate = async () => {
    done.push("migrates");
    await network.sleep(3000);
    if (isFailing) throw new Error("broken");
    done.push("has migrated");
  };
  const sendReport = () => network.sleep(20_000).then(() => done.push("has reported"));
  const scope = { ClosedError, ...jobs, democracy, migrate, sendReport, consume: ({ name }) => done.push(name) };
  const body = text.replace(/^import .*|^const democracy .*/gmu, "");
  const ending = new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope)).then(
    () => done.push("ends"),
    ({ name }) => done.push(name),
  );
  await moment(network, done);
  await democracy.close();
  await ending;
  return done;
}

const MOMENTS = {
  "before ready": [() => {}, []],
  "before the migration": [(network) => network.advance(1), []],
  "during the migration": [(network, done) => network.until(() => done.length > 0), ["migrates", "has migrated"]],
};
for (const [name, [moment, done]] of Object.entries(MOMENTS)) {
  Deno.test(`the start-up of docs/start/shutdown.md survives a close ${name}, and only with its catch`, async () => {
    assertEquals(await closedAt(START, moment), [...done, "ends"]);
    const uncaught = await closedAt(START.replace("!(error instanceof ClosedError)", "true"), moment);
    assertEquals(uncaught, [...done, "ClosedError"]);
  });
}

Deno.test("the start-up of docs/start/shutdown.md migrates, and then starts its shards", async () => {
  const done = await closedAt(START, (network) => network.advance(20_000));
  assertEquals(done, ["migrates", "has migrated", "ends", "orders-0", "orders-1"]);
});

Deno.test("the start-up of docs/start/shutdown.md lets a running job finish before a failed migration ends it", async () => {
  const text = START.replace("0 3 * * *", "@every 10s");
  const done = await closedAt(text, (network, done) => network.until(() => done.includes("JobError")), true);
  assertEquals(done, ["migrates", "migrates", "migrates", "has reported", "JobError"]);
});
