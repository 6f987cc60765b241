/**
 * What both sides of an admission need of their loop.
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
  /** The result comes back as a command. */
  call(call: NonceCall): void;
  readonly log: Log;
}
