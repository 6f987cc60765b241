/** Prints the bytes that a voter keeps for an election, without its name. Needs `--expose-gc`. */

import { heapUsed } from "../../../support/harness/heap.ts";
import { given } from "../../../support/harness/kernel.ts";
import { remindHolders } from "../../../src/core/election/reminders.ts";
import { freeReleased, supportRequest, vote } from "../../../src/core/lease/mod.ts";
import { EPOCH, puppetOf, Solo } from "../../core/harness.ts";

/** With the default election, this many make a map double its table. An entry never costs more. */
const ELECTIONS = 8192;
const VOTERS = 8;
const names = Array.from({ length: ELECTIONS }, (_, index) => `job-${index}`);

/** Creates a voter whose records are as full as they get: released once, granted again, and contested. */
function busyVoter(): Solo {
  const candidate = puppetOf(2);
  const solo = new Solo([candidate], { eligible: false });
  // Real times have fractions, which take more room than small integers.
  solo.pause(0.5);
  solo.introduce(candidate);
  const { election: self } = solo.state;
  const peer = self.membership.byBoot.get(candidate.boot)!;
  const predecessor = puppetOf(3);
  for (const [index, election] of names.entries()) {
    freeReleased(given(self.lease, predecessor, { kind: "release", terms: [{ election, term: EPOCH + index }] }), 0);
    const claim = { election, term: EPOCH + index + 1, succeeds: undefined, inOffice: false };
    const request = { sequence: index + 1, part: 0, lease: 1, urgent: false, claims: [claim] };
    const { refusal } = vote(self.lease, supportRequest(given(self.lease, peer, { kind: "claims", request }))[0]);
    if (refusal !== undefined) throw new Error(`Expected a vote in ${election}, got ${refusal}`);
    remindHolders(self, [election]);
  }
  return solo;
}

const voters = Array.from({ length: VOTERS }, busyVoter);
const full = heapUsed();
voters.length = 0;
console.log(JSON.stringify((full - heapUsed()) / (VOTERS * names.length)));
