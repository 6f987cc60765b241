/**
 * Seals a member's `leave` in advance.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { leaveAddressees, type MemberState } from "../core/step.ts";
import type { PreparedLeave } from "../ipc/prepared_leave.ts";
import type { Wire } from "../wire/wire.ts";

/** Seals the leave. It never says "idle", because the member may still vote before it dies. */
export function prepareLeave(member: MemberState, wire: Wire): PreparedLeave {
  return leaveAddressees(member).map(({ address, cookie }) => ({
    address,
    base64: Buffer.from(wire.seal(cookie, { kind: "leave", nonce: 0, idle: false })).toString("base64"),
  }));
}
