/**
 * Explains to an operator how long the cluster would outlast its witness.
 *
 * @module
 */

import { secondsOf } from "../../base/log/events.ts";
import type { OutageCause } from "../../core/witness/choice.ts";
import type { OutageStatus } from "../../core/witness/status.ts";

/** Returns two sentences: how long a leader can stay without the witness, and why. The last has no full stop. */
export function outageText({ length, outlasts, settlesAfter, cause }: OutageStatus): string {
  const effect = `Whenever the witness goes away, a leader can stay for at least ${secondsOf(outlasts)}`;
  const setting = `"outage" is ${secondsOf(length)}`;
  if (cause === undefined) return `${effect}. ${setting} in the last record that this member has seen, and may change`;
  return `${effect}. ${setting}, because ${causeText(cause, secondsOf(settlesAfter))}`;
}

function causeText({ reason, domain }: OutageCause, age: string): string {
  const on = domain === "zone" ? "in" : "on";
  switch (reason) {
    case "option":
      return "the option is set";
    case "store":
      return "this kind of store can lose its record, and each loss leaves the cluster without a leader for that long";
    case "former-lock":
      return "it may not be longer than the former lock's duration";
    case "leaving":
      return "all members are leaving";
    case "one-voter":
      return "there is only one voter";
    case "one-domain":
      return `all voters run ${on} one ${domain}`;
    case "cut-off":
      return "a member has lately been unable to reach the voters";
    case "new-members":
      return `half or more of the members have run for less than ${age}`;
    case "new-voters":
      return `no two voters ${on} different ${domain}s have run for ${age}`;
    case "lopsided":
      return `one ${domain} holds most voters`;
    case "terminating":
      return "a voter is terminating";
    case "damped":
      return "many members have started again and again";
    case "settled":
      return `most members have run for ${age}, and vote ${on} several ${domain}s`;
    case "several-voters":
      return 'there are several voters, and "adaptiveOutage" is off';
  }
}
