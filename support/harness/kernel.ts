/**
 * A member that is only the kernel: it has no membership, and decides nothing by itself.
 *
 * @module
 */

import { createContext } from "../../src/core/context.ts";
import { fact } from "../../src/core/fact.ts";
import type { Instant, MemberConfig } from "../../src/core/input.ts";
import { createLeaseState, deliver, type LeaseState } from "../../src/core/lease/mod.ts";
import { newRecordStatus } from "../../src/core/message/blank.ts";
import type { Message } from "../../src/core/message/message.ts";
import type { RecordStatus } from "../../src/core/message/record.ts";
import { type Process, sayRecord } from "../../src/core/voters/mod.ts";

/** The options that the kernel reads. */
export type KernelConfig = Pick<MemberConfig, "address" | "boot" | "timeout" | "drift"> & Partial<MemberConfig>;

/** Starts a kernel. Its effects last until the next `advance`, and its pooled messages until `context.pool.reset()`. */
export function startKernel(
  options: KernelConfig,
  at: Instant,
  observer: Partial<LeaseState["observer"]> = {},
): LeaseState {
  const config: MemberConfig = {
    id: options.address,
    weight: 0,
    eligible: true,
    preemptAfter: undefined,
    quarantine: options.timeout,
    interval: options.timeout / 5,
    quorum: "majority",
    sealed: true,
    rumorBytes: 1000,
    seed: 1,
    nonceSeed: [],
    ...options,
  };
  return createLeaseState(fact(createContext(fact(config), at)), {
    isAlive: () => false,
    voted() {},
    won() {},
    ended() {},
    ...observer,
  });
}

/** Returns the status that goes out with a kernel's messages now, if it has a witness. */
export function recordStatusOf({ context: { voters: { recorded } } }: LeaseState): RecordStatus | undefined {
  if (recorded === undefined) return undefined;
  const status = newRecordStatus();
  sayRecord(recorded, status);
  return status;
}

/** Delivers a message to a kernel, and returns the kernel. */
export function given(kernel: LeaseState, { address, boot }: Process, message: Message): LeaseState {
  deliver(kernel, address, boot, fact(message));
  return kernel;
}
