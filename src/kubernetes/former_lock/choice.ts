/**
 * Parses and checks the setting `formerLock`, which comes from the option, `DEMOCRACY_FORMER_LOCK` or `--former-lock`.
 * It names the lock by which the old pods of a rollout elect their leader.
 *
 * @module
 */

import { millisecondsIn } from "../../base/duration_text.ts";
import { describe } from "../../base/errors.ts";
import { cleaned } from "../../base/typed_text.ts";
import { isName } from "../environment.ts";

/** The parsed setting. former_lock.ts explains how the members use the lock. */
export interface LockChoice {
  readonly kind: "lease" | "endpoints";
  readonly name: string;
  /** Absent if the lock is in the same namespace as the members' pods. */
  readonly namespace?: string;
  /** How long the old pods wait before they take a lock that is not renewed, in ms. */
  readonly duration: number;
}

/** The usual lease durations in ms: of programs that use client-go on a Lease, and of leader-elector on Endpoints. */
const LOCK_DURATIONS = { lease: 15_000, endpoints: 10_000 };
const LOCK_BOUNDS = { min: 1000, max: 3_600_000 };
/** Matches `KIND/[NAMESPACE/]NAME[:DURATION]`. KIND may have any of kubectl's spellings, such as `leases` or `ep`. */
const LOCK_TEXT = /^(?:(leases?(?:\.coordination\.k8s\.io)?)|endpoints|ep)\/(?:([^:/]*)\/)?([^:]*)(?::(.*))?$/iu;

/** Parses `KIND/[NAMESPACE/]NAME[:DURATION]`. Throws a TypeError or RangeError that begins with `label`. */
export function formerLockIn(text: unknown, label: string, defaults: Partial<LockChoice> = {}): LockChoice {
  const parts = typeof text === "string" ? LOCK_TEXT.exec(cleaned(text)) : null;
  const [, lease, namespace = defaults.namespace, name, typed] = parts ?? [];
  if (!isName(name) || (namespace !== undefined && !isName(namespace))) {
    throw new TypeError(`${label} must be lease/NAME, endpoints/NAME or KIND/NAMESPACE/NAME, got ${describe(text)}`);
  }
  const kind = lease === undefined ? "endpoints" : "lease";
  const duration = typed === undefined ? defaults.duration ?? LOCK_DURATIONS[kind] : millisecondsIn(typed);
  if (duration === undefined || duration < LOCK_BOUNDS.min || duration > LOCK_BOUNDS.max) {
    throw new RangeError(
      `${label} must have a duration from 1s to 1h, as in ${kind}/${name}:30s, got ${describe(typed ?? duration)}`,
    );
  }
  return { kind, name, ...namespace !== undefined && { namespace }, duration: Math.round(duration) };
}

/** Returns the text from which {@linkcode formerLockIn} reads this choice. */
export function formatFormerLock({ kind, namespace, name, duration }: LockChoice): string {
  return `${kind}/${namespace === undefined ? "" : `${namespace}/`}${name}:${duration / 1000}s`;
}

/**
 * Returns a warning if the lock is the Endpoints object of the members' own Service, and otherwise undefined. `service`
 * and `namespace` identify that Service.
 */
export function dangerOfService(lock: LockChoice, service: string, namespace: string): string | undefined {
  if (lock.kind !== "endpoints" || lock.name !== service || (lock.namespace ?? namespace) !== namespace) return;
  return `The former lock endpoints/${service} has the name of the members' Service, and Kubernetes deletes it with that ` +
    "Service. A rollback that removes the Service therefore frees the lock under a running leader, and gives two leaders. " +
    "Keep the Service until the last member has ended, and remove the former lock once you need no rollback. Before a " +
    'first rollout, give the Service another name instead, as with "democracy manifests --service NAME"';
}

/** The names of the Leases that members use for themselves. */
export interface OwnLeases {
  readonly witness?: string;
  readonly jobs?: string;
  readonly tokens?: string;
}

/** Throws a TypeError if the lock is a Lease that the members also use for data, which the old pods would overwrite. */
export function refuseOwnLease({ kind, name }: LockChoice, { witness, jobs, tokens }: OwnLeases): void {
  const uses = [
    [witness, "records the voters", "--witness kubernetes:NAME or DEMOCRACY_WITNESS=kubernetes:NAME"],
    [jobs, "records the jobs", "DEMOCRACY_JOBS_LEASE=NAME, or --jobs-lease NAME for the manifests"],
    [tokens, "mints the tokens", "--lease NAME or DEMOCRACY_LEASE=NAME"],
  ];
  for (const [own, use, setting] of uses) {
    if (kind !== "lease" || own !== name) continue;
    throw new TypeError(
      `The former lock "${name}" cannot also be the Lease that ${use}: choose another with ${setting}`,
    );
  }
}
