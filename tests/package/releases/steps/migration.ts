/**
 * A service with one migration, in 0.16.0 and in today's code. A step of the upgrade must keep that migration's record.
 *
 * @module
 */

import { quiet, STEADY } from "../../../../support/harness/members.ts";
import { loadRelease } from "../history.ts";

const MODULES = ["api/democracy", "jobs/mod", "witness/mod"];

export const today = Object.assign(
  {},
  ...await Promise.all(MODULES.map((path) => import(`../../../../src/${path}.ts`))),
);

/** Loads the same modules of 0.16.0. */
export function loadFormer() {
  return loadRelease("84342e6a", ...MODULES);
}

/** Starts and stops the service, and returns whether its migration has run. */
export async function migrates(code, options): Promise<boolean> {
  const place = { cluster: "billing", source: "127.0.0.1:0", ...options };
  await using member = new code.Democracy({ ...place, timeout: STEADY.timeout, isolation: "none", logger: quiet });
  await member.ready;
  let hasRun = false;
  await code.runOnce(member, "migration", () => void (hasRun = true));
  return hasRun;
}
