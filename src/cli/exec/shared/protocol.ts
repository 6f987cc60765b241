/**
 * Messages between the member and the guard (guard.ts), the process that starts the command and kills it before the
 * lease ends.
 *
 * @module
 */

import type { PreparedLeave } from "../../../ipc/prepared_leave.ts";
import type { ProcessId } from "./proc.ts";
import type { Timing } from "./timing.ts";

/** Who gets the signals other than SIGKILL: the command's process group, or as in systemd only the command. */
export type KillMode = "group" | "mixed";

/** A message from the guard. */
export type GuardReport =
  /**
   * Asks for the remaining lease time. The reply echoes the guard's timestamps, and the guard measures the lease from
   * them. A delay or pause can therefore only make the deadline earlier.
   */
  | { readonly type: "ask"; readonly at: number; readonly wall: number }
  /** The command has started. */
  | { readonly type: "started" }
  /** The command's processes that the guard knows of, so that the member can kill them too. */
  | { readonly type: "noted"; readonly processes: readonly ProcessId[] }
  /** The command has exited, at the time `wall` by `Date.now()`. Its children may still run. */
  | { readonly type: "exited"; readonly code: number | null; readonly signal: string | null; readonly wall: number }
  /**
   * The command's children have exited too, or, with `isBusy`, still run although their time is up. `wasSwept` means
   * that a sender such as systemd has asked every process of the service to stop, and so the command.
   * `hasStoppedLeftovers` means that the guard has asked children to stop after the command's exit.
   */
  | {
    readonly type: "drained";
    readonly isBusy: boolean;
    readonly wasSwept: boolean;
    readonly hasStoppedLeftovers: boolean;
  }
  /** The reply to `inquire`. `isSwept` means that the command has already got the signal from its sender. */
  | { readonly type: "answer"; readonly name: NodeJS.Signals; readonly isSwept: boolean }
  /** The command cannot be started. */
  | { readonly type: "failed"; readonly code: string | undefined; readonly message: string }
  /** The guard is stopping the command because the lease is about to expire or is lost. */
  | { readonly type: "ending" };

/** A message to the guard. */
export type GuardCommand =
  /** This member leads. The guard starts polling and runs the command after the first sufficient lease. */
  | { readonly type: "arm" }
  /** A signal for the command, which is dropped if that has not started. `ends` marks a request to stop. */
  | { readonly type: "signal"; readonly name: NodeJS.Signals; readonly ends: boolean }
  /** The member will kill the command after `ms`. */
  | { readonly type: "deadline"; readonly ms: number }
  /** Prevents the start of the command, unless it is too late for that. */
  | { readonly type: "cancel" }
  /** Asks whether the sender of a signal to the member has given it to the command too. */
  | { readonly type: "inquire"; readonly name: NodeJS.Signals }
  /** The reply to `ask`: the remaining lease time under this token in ms, or 0. */
  | {
    readonly type: "lease";
    readonly at: number;
    readonly wall: number;
    readonly remaining: number;
    readonly token: number;
    /** The datagrams that announce the member's departure to its peers. They are sent only if the member dies. */
    readonly leave: PreparedLeave;
  };

/** The guard's startup parameters. */
export interface Assignment {
  /** The pid of the member, which is the guard's parent as long as it lives. */
  readonly member: number;
  readonly command: readonly string[];
  readonly timing: Timing;
  readonly killMode?: KillMode;
  /**
   * How long the guard still watches for signals after the command has failed, in ms. A sender that signals every
   * process of the service may have reached the command first, and the failure is then not the command's own.
   */
  readonly linger?: number;
}

/**
 * The startup parameters of the courier (courier.ts), the process that announces a dead member's departure once its
 * command is gone.
 */
export interface CourierOptions {
  /** The process group of the guard and the command. */
  readonly group: number;
  /** The command's processes outside that group. */
  readonly processes?: readonly ProcessId[];
  /** The time until the lease expires anyway, in ms. */
  readonly remaining: number;
  readonly leave: PreparedLeave;
}
