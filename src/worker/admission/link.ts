/**
 * What the two sides of an admission, `gate.ts` and `prover.ts`, need from the loop.
 *
 * @module
 */

import type { MemberState } from "../../core/step.ts";
import type { NonceCall } from "../../ipc/protocol.ts";
import type { AdmissionMessage } from "../../wire/admission.ts";
import type { Log } from "../../base/log/events.ts";

/** The member, its socket and its store. */
export interface AdmissionLink {
  readonly member: MemberState;
  /** Monotonic ms. */
  now(): number;
  send(to: string, message: Omit<AdmissionMessage, "kind" | "address">): void;
  /** Writes a nonce to the store, or looks for one. The result arrives later, through `takeResult`. */
  call(call: NonceCall): void;
  readonly log: Log;
}
