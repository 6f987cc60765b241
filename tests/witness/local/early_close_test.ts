/** A member that closes before it is ready leaves nothing behind, and does not wait for a disk that hangs. */

import { assert, assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { Democracy } from "../../../mod.ts";
import { SYSTEM_CLOCK } from "../../../src/base/clock.ts";
import { traitsOf, withTraits } from "../../../src/contracts/store_traits.ts";
import { StoreConnection } from "../../../src/witness/connection/store_connection.ts";
import { local } from "../../../src/witness/mod.ts";
import { withProofs } from "../../../src/witness/proofs/with_proofs.ts";
import { quiet } from "../../../support/harness/members.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { inDirectory } from "./directory.ts";

const MEMBER = { cluster: "test", source: "127.0.0.1:0", isolation: "none", logger: quiet };
const STRICT = { sanitizeOps: true, sanitizeResources: true };

const WITNESSES = {
  "local()": (directory) => local("test", { directory }).witness,
  "a store": (directory) => withProofs(new StoreConnection({ kind: "redis" }, () => ({})), { directory }, false),
};

/** Stops the timers that begin from now on, so that a slow disk cannot pass for one that hangs. */
function withoutTimeLimits() {
  const { after } = SYSTEM_CLOCK;
  SYSTEM_CLOCK.after = () => () => {};
  return { [Symbol.dispose]: () => void (SYSTEM_CLOCK.after = after) };
}

/** Returns a witness whose registration is `attach`. */
function attaching(attach) {
  return withTraits({ read: () => Promise.resolve(undefined), swap: () => Promise.resolve(false) }, { attach });
}

for (const [name, witnessIn] of Object.entries(WITNESSES)) {
  Deno.test(
    `a close leaves nothing running, at any step of the registration with ${name}`,
    STRICT,
    inDirectory(async (directory) => {
      using _ = withoutTimeLimits();
      const files = () => readdirSync(directory, { recursive: true }).sort();
      for (const turns of [0, 1, 2, 4, 8, 16, Infinity]) {
        const { attach } = traitsOf(witnessIn(directory));
        let registration;
        let isRegistered = false;
        // The loop never starts, so that every close comes before `ready`.
        const witness = attaching(async (member) => {
          await (registration = attach(member).finally(() => isRegistered = true));
          if (!member.signal.aborted) await new Promise((resolve) => member.signal.addEventListener("abort", resolve));
        });
        const democracy = new Democracy({ ...MEMBER, witness });
        if (turns === Infinity) await registration;
        else for (let turn = 0; turn < turns; turn++) await sleep(0);
        await democracy.close();
        assert(isRegistered, `the registration has outlasted a close after ${turns} turns`);
        const left = files();
        await sleep(0);
        assertEquals(files(), left);
      }
    }),
  );
}

Deno.test("a close waits for the work that a registration has left running", STRICT, async () => {
  using _ = withoutTimeLimits();
  const order = [];
  const witness = attaching(({ onWork }) => {
    onWork(sleep(0).then(() => onWork(sleep(0).then(() => order.push("work")))));
    return Promise.resolve();
  });
  await new Democracy({ ...MEMBER, witness }).close();
  assertEquals([...order, "closed"], ["work", "closed"]);
});

Deno.test("a registration that hangs does not hold the close", STRICT, async () => {
  await new Democracy({ ...MEMBER, witness: attaching(() => new Promise(() => {})) }).close();
});
