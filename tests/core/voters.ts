/**
 * A real voter among scripted candidates.
 *
 * @module
 */

import type { Ping, Request } from "../../src/core/message/message.ts";
import { type Puppet, Solo, statusOf } from "./harness.ts";

/** Creates an ineligible voter that knows the given peers and is out of quarantine. */
export function voterOf(...puppets: Puppet[]): Solo {
  const solo = new Solo(puppets, { eligible: false });
  for (const puppet of puppets) solo.introduce(puppet);
  return solo;
}

/** Builds a ping with a request, which a test can deliver late or twice. */
export function pingWith(puppet: Puppet, nonce: number, request: Request): Ping {
  const status = statusOf(puppet);
  return { kind: "ping", nonce, hears: true, status, request, answer: undefined, gossip: undefined, voters: undefined };
}
