/**
 * Errors caused by the machine, permissions or a member's lifecycle. Invalid user input throws a `TypeError` or
 * `RangeError` instead.
 *
 * @module
 */

import { withoutPasswords } from "./passwords.ts";
import { escapeUnprintable } from "./printable.ts";
import { isError } from "./error_code.ts";

/** A machine-readable error code. */
export type DemocracyErrorCode =
  | "address-in-use"
  | "bind"
  | "source"
  | "permission"
  | "closed"
  | "worker"
  | "discovery"
  | "state"
  | "witness"
  | "job"
  | "fenced"
  | "hand-over";

/**
 * Base of all errors of this library that have a `code`.
 *
 * @example
 * ```ts
 * import { AddressInUseError, DemocracyError } from "@polis/democracy";
 *
 * const error: Error = new AddressInUseError("Cannot bind 127.0.0.1:12345: it is in use");
 * if (error instanceof DemocracyError) console.log(error.code); // "address-in-use"
 * ```
 */
export class DemocracyError extends Error {
  /** The error code. It is stable across versions. */
  readonly code: DemocracyErrorCode;

  /**
   * Creates the error.
   *
   * @param code The error code.
   * @param message Describes the failure, its reason and the offending value.
   * @param options Standard error options, such as `cause`.
   */
  constructor(code: DemocracyErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.name = "DemocracyError";
  }
}

/**
 * A job has failed in its last attempt, its record cannot be read or added to the store, or a command for the job
 * cannot be carried out.
 */
export class JobError extends DemocracyError {
  /**
   * Whether a command of `jobAdmin` may take effect although it has rejected, as when the store fails during a write.
   * Check the job before you repeat such a command.
   */
  readonly mayBeStored: boolean = false;

  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("job", message, options);
    this.name = "JobError";
  }
}

/** Another socket is bound to the address of `source`. */
export class AddressInUseError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("address-in-use", message, options);
    this.name = "AddressInUseError";
  }
}

/** The socket cannot be bound, for instance because no interface of this machine has the address. */
export class BindError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("bind", message, options);
    this.name = "BindError";
  }
}

/**
 * The member cannot determine its own address. Either `peers` does not match this machine exactly once, or the host
 * name in `source` is not this machine.
 */
export class SourceError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("source", message, options);
    this.name = "SourceError";
  }
}

/** The operating system or the runtime denied a required permission. */
export class PermissionError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("permission", message, options);
    this.name = "PermissionError";
  }
}

/**
 * The witness cannot be used: its record is damaged, of a newer format or not Democracy's, the driver for its URL
 * cannot be loaded, or its directory is unusable. Such a record is never overwritten. The error can also come after
 * `ready` has resolved.
 */
export class WitnessError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("witness", message, options);
    this.name = "WitnessError";
  }
}

/** The member was closed before or during the operation. */
export class ClosedError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("closed", message, options);
    this.name = "ClosedError";
  }
}

/** What has closed a member, other than a call: the name of one of its `signals`, or the abort of its `signal`. */
export type CloseCause = string | AbortSignal;

/** Creates the error for an operation on a closed member. */
export function closedError(action: string, id: string, cause?: CloseCause): ClosedError {
  const text = `Cannot ${action}: ${id} was closed`;
  if (cause === undefined) return new ClosedError(text);
  if (typeof cause === "object") {
    return new ClosedError(`${text}, because "signal" has aborted`, { cause: cause.reason });
  }
  return new ClosedError(
    `${text}, because the process got ${cause}. ` +
      "If a server needs the member for its last requests, call drain() of ./http as soon as the signal comes",
  );
}

/** The worker that runs the election could not start, or died. */
export class WorkerError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("worker", message, options);
    this.name = "WorkerError";
  }
}

/** Peer discovery failed for a reason that retrying will not fix. */
export class DiscoveryError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("discovery", message, options);
    this.name = "DiscoveryError";
  }
}

/** The member that was named as the next leader cannot lead now. */
export class HandOverError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("hand-over", message, options);
    this.name = "HandOverError";
  }
}

/**
 * The file that the option `state` names is damaged or too large, belongs to another member, or cannot be read or
 * written at the start. A full disk, or a later write that fails, only makes the member withhold its vote. `fence` also
 * throws this error if it cannot use its database table.
 */
export class StateError extends DemocracyError {
  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param options Standard error options, such as `cause`.
   */
  constructor(message: string, options?: ErrorOptions) {
    super("state", message, options);
    this.name = "StateError";
  }
}

/** An error as plain data, which can be posted between threads in any runtime. */
export interface ErrorData {
  /** The class of the error. */
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
}

type ErrorConstructor = new (message: string) => Error;

/** The error classes by name. The names are keys here, because a minifier may change a class's own `name`. */
const SUBCLASSES = {
  AddressInUseError,
  BindError,
  SourceError,
  PermissionError,
  ClosedError,
  WorkerError,
  WitnessError,
  DiscoveryError,
  HandOverError,
  StateError,
};

const CLASSES: ReadonlyMap<string, ErrorConstructor> = new Map(
  Object.entries({ ...SUBCLASSES, RangeError, TypeError }),
);

for (const [name, Class] of Object.entries({ DemocracyError, JobError, ...SUBCLASSES })) brand(Class, name);

/**
 * Makes `instanceof` work in a process that has loaded this package twice, as an ES module and as CommonJS. Both copies
 * of the class mark their prototype with the same global symbol, and `instanceof` looks for that symbol.
 */
export function brand(Class: { readonly prototype: Error }, name: string): void {
  const mark = Symbol.for(`@polis/democracy/${name}`);
  Object.defineProperty(Class.prototype, mark, { value: true });
  Object.defineProperty(Class, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      // An application's subclass inherits this method. It needs the ordinary test, or every error with the mark would
      // count as an instance of the subclass.
      if (this !== Class) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === "object" && value !== null && mark in value;
    },
  });
}

/** Serializes an error for another thread. Structured cloning would lose its class and code. */
export function errorToData(error: unknown): ErrorData {
  if (isError(error)) return { name: error.name, message: error.message, stack: error.stack };
  return { name: "Error", message: String(error), stack: undefined };
}

/** Restores an error serialized by {@linkcode errorToData}. Unknown classes become a plain `Error`. */
export function errorFromData(data: ErrorData): Error {
  const error = new (CLASSES.get(data.name) ?? Error)(data.message);
  if (data.stack !== undefined) error.stack = data.stack;
  return error;
}

/** How much of a text is searched for passwords. The `@` that ends one can lie far beyond the part that is shown. */
const SEARCHED_LENGTH = 8192;

/**
 * Describes a value briefly for an error message, without running any of the value's code. Any argument can be a
 * store's URL in the wrong place, so passwords are masked.
 */
export function describe(value: unknown): string {
  if (typeof value === "string") {
    const text = withoutPasswords(value.slice(0, SEARCHED_LENGTH));
    return escapeUnprintable(JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text));
  }
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "symbol") return "a symbol";
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return value.length === 0 ? "an empty array" : "an array";
  return typeof value === "object" && value !== null ? "an object" : String(value);
}
