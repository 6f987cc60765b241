/** How often the warnings of a member quote the reason of a store that fails. */

import { assertEquals, assertMatch } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { fleet, TIMEOUT } from "../protocol/witness/fleet.ts";
import { EVERY_MINUTE, said } from "./scene.ts";

Deno.test("the witness and the jobs each give the reason of one fault once, and again if it changes or lasts", async () => {
  let reason = "an administrator must run: GRANT ALL;";
  const refuse = () => Promise.reject(new Error(reason));
  await using scene = fleet({ witness: { read: refuse, swap: refuse } });
  const member = scene.start();
  runOnce(member, "migration", () => {}).catch(() => {});
  schedule(member, "report", EVERY_MINUTE, () => {});
  await scene.run(20 * TIMEOUT);
  assertMatch(scene.warnings[0], /GRANT ALL/);
  assertEquals(said(scene, /GRANT ALL/).length, 2);
  assertEquals(said(scene, /^Cannot use the witness|^Jobs such as/).length, 2);
  assertEquals(said(scene, /Nobody can be elected/), []);
  assertEquals(member.quorum().why, `Nobody can be elected, because the witness fails: ${reason}`);

  await scene.run(600 * TIMEOUT);
  assertEquals(said(scene, /GRANT ALL/).length, 5);
  reason = "the disk is full";
  runOnce(member, "seed", () => {}).catch(() => {});
  await scene.run(20 * TIMEOUT);
  assertEquals(said(scene, /the disk is full/).length, 2);
  for (const letter of "abcdefgh") {
    reason = `request ${letter} has failed`;
    await scene.run(20 * TIMEOUT);
  }
  assertEquals(said(scene, /request . has failed/).length, 6);
});
