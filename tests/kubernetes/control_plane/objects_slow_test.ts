import { checkFormerLock } from "./former_lock.ts";
import { checkJobsLease } from "./jobs_lease.ts";
import { checkLeaderService } from "./leader_service.ts";
import { checkTokens } from "./tokens.ts";
import { checkLeaseWitness } from "./witness.ts";
import { planeTest } from "./plane.ts";

/** They share an API server, so none may stop it, and each needs namespaces of its own. */
const CHECKS = {
  "a former lock of either kind is written only by compare-and-swap, with rights on its name": checkFormerLock,
  "the jobs' Lease": checkJobsLease,
  "the leader's Service, with the generated Role": checkLeaderService,
  "tokens on a Lease": checkTokens,
  "the witness in a Lease": checkLeaseWitness,
};

planeTest("the objects that members write", async (plane, { step }) => {
  for (const [name, check] of Object.entries(CHECKS)) await step(name, (t) => check(plane, t));
});
