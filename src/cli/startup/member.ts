/**
 * Creates a member from CLI settings.
 *
 * @module
 */

import { Democracy } from "../../api/democracy.ts";
import { DEFAULTS } from "../../base/limits.ts";
import type { Logger } from "../../base/logger.ts";
import { warnOfProcessOne } from "../../host/process/process_one.ts";
import type { Options } from "../../options/options.ts";
import { followSecretFile } from "../../options/secret_file.ts";
import { withTraits } from "../../contracts/store_traits.ts";
import { CheckedDemocracy } from "../check/checked_democracy.ts";
import { readCheck } from "../check/health_check.ts";
import { clusterOf, isPodsVoters, readClusterOptions } from "../witness/cluster_options.ts";
import { readSecrets } from "../settings/secrets.ts";
import { type Environment, type Indirect, MEMBER_SETTINGS, type Values } from "../settings/settings.ts";
import { complain, noteReported } from "../output/terminal.ts";
import { UsageError } from "../errors/usage_error.ts";
import { logTo } from "../../base/log/journal.ts";

/** A member and the options that its callers need. */
export interface Member {
  readonly democracy: Democracy;
  readonly cluster: string;
  /** The heartbeat interval in ms. */
  readonly interval: number;
  /** The timeout in ms. */
  readonly timeout: number;
  readonly hasWitness: boolean;
  /**
   * Closes the member, and then the client of its witness, which the member needs for its last write. A graceful close
   * keeps voting for a while if the others need the vote. With a witness the close is always graceful, because
   * otherwise the next leader might have to wait as long as the option `outage`.
   */
  close(how: { readonly graceful: boolean }): Promise<void>;
}

/** Settings that do not map directly to library options. */
const READ_HERE: Readonly<Record<Indirect | "peers" | "secret" | "witness", true>> = {
  witness: true,
  witnessDirectory: true,
  witnessProofs: true,
  witnessSchema: true,
  witnessTable: true,
  peers: true,
  secret: true,
  secretFile: true,
  allowNoSecret: true,
  election: true,
  service: true,
  port: true,
  discovery: true,
  lease: true,
  formerLock: true,
  leaderService: true,
  check: true,
  checkInterval: true,
  checkTimeout: true,
};

/**
 * Writes the library's warnings and errors to stderr, and of its other lines only those that report a recovery. Lines
 * such as what a close waits for are left out, because the commands print their own.
 */
const logger: Logger = {
  debug: () => {},
  info: (message, ...details) => void (Object(details.at(-1)).event.endsWith("-recovered") && complain(message)),
  warn: tell,
  error: tell,
};

function tell(message: string): void {
  // Stack frames are removed. Here a job's work is an external command, so the stack of its failure would show only
  // this program's code.
  complain(message.replaceAll(/\n +at .*/gu, ""));
}

/**
 * Joins the election that the settings describe. `adapt` may add to the options that they result in.
 *
 * Throws a UsageError, TypeError or RangeError that says which setting is missing or wrong.
 */
export async function startMember(
  values: Values,
  environment: Environment,
  adapt: (options: Options) => Options = (options) => options,
): Promise<Member> {
  const given = Object.fromEntries(
    MEMBER_SETTINGS.filter(({ name }) => values[name] !== undefined && !Object.hasOwn(READ_HERE, name))
      .map(({ name }) => [name, values[name]]),
  );
  const pace = readPace(values);
  const { options: found, store } = await readClusterOptions(values, environment);
  const cluster = clusterOf(values, found);
  // In a pod, `voters` may be a count instead of a list of addresses. `readClusterOptions` has already turned that
  // count into options, which the raw value must not override.
  if (isPodsVoters(values)) delete given.voters;
  const options = {
    ...found,
    ...given,
    // This overrides what `kubernetes()` has read from the variable, because a flag or the file may say otherwise.
    secret: values.allowNoSecret === true ? false : undefined,
    ...readSecrets(values, environment),
    ...pace,
    cluster,
    logger,
    // The commands handle signals themselves.
    signals: [],
  };
  if (!isComplete(options)) {
    throw new UsageError(
      'Cannot join without peers: set --peers alpha:12345,beta:12345,gamma:12345, DEMOCRACY_PEERS, or "peers" in the ' +
        "configuration; in Kubernetes, --service is enough; --witness local:NAME or the URL of a store needs none",
    );
  }
  if (options.witness !== undefined) withTraits(options.witness, { thread: "needless" });
  const joining = adapt(options);
  const check = readCheck(values, environment);
  const democracy: Democracy = check === undefined
    ? new Democracy(joining)
    : new CheckedDemocracy(joining, check, complain);
  // The member logs its failure, with which `ready` and the work reject too.
  democracy.once("error", noteReported);
  if (values.secretFile !== undefined) {
    followSecretFile(String(values.secretFile), options.secret, {
      update: (changes) => democracy.update(changes),
      log: logTo({ ...logger, info: tell }),
    });
  }
  const { interval = DEFAULTS.interval, timeout = DEFAULTS.timeout } = options;
  const hasWitness = options.witness !== undefined;
  if (hasWitness) warnOfProcessOne(tell);
  const close: Member["close"] = ({ graceful }) =>
    democracy.close({ graceful: graceful || hasWitness }).finally(() => store?.close());
  return { democracy, cluster, interval, timeout, hasWitness, close };
}

/** Whether the required options are present. The library validates the rest. */
function isComplete(options: object): options is Options {
  return "peers" in options || "witness" in options;
}

/** Derives timings from `ttl`, the leader-elector sidecar's name for the lease duration. */
function readPace({ interval, timeout, ttl, formerLock }: Values): Values {
  if (typeof ttl !== "number" || formerLock !== undefined) return {};
  return { timeout: timeout ?? ttl, interval: interval ?? Math.max(10, Math.floor(ttl / 5)) };
}
