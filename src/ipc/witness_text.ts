/**
 * Explains what the witness keeps a cluster waiting for.
 *
 * @module
 */

import type { Wait } from "../core/witness/status.ts";

/** Maximum number of addresses in a text. */
const NAMED_ADDRESSES = 10;

/** What the texts need of a `WitnessInfo`. */
interface Contact {
  readonly error: string | null;
  readonly lastsUntil: number | null;
  readonly waitsUntil: number | null;
}

/** Explains why nobody can be elected, and until when. `now` is in Unix ms. */
export function waitText(wait: Wait, { error, waitsUntil }: Contact, now: number): string {
  if (error === BLOCKED_REASON) {
    return "Nobody could be elected here, because the main thread was blocked";
  }
  const left = (waitsUntil ?? now) - now;
  const until = left > 0
    ? `for ${secondsOf(left)} more, until ${new Date(waitsUntil!).toISOString()}`
    : "any moment now";
  const waits = left > 0 ? `waits ${until}` : `goes on ${until}`;
  const outage = `This member ${waits}. The option "outage" sets the length, and a restart begins the wait again.`;
  const cause = error === null ? "" : ` The witness fails: ${error}`;
  switch (wait.reason) {
    case "unread":
      return error === null
        ? "Nobody can be elected: the witness has not answered yet."
        : `Nobody can be elected, because the witness fails: ${error}`;
    case "other-kind":
      return "Nobody can be elected: a member without a witness runs. Stop all members once to add or remove a witness";
    case "other-record":
      if (wait.isSplit) {
        return `This member neither leads nor runs jobs, because others may use another record.${cause}`;
      }
      return "Nobody can be elected here: a peer has a record that this member's witness does not hold. If it was deleted, " +
        'the members replace it after one "outage". To move to another store or Lease, stop all members once';
    case "unwritten":
      return `Nobody can be elected: the voters must change first, and the witness does not take that write.${cause}`;
    case "founding":
      return `Nobody can be elected yet: the witness has no record. This member listens for peers, and founds one.${cause}`;
    case "unheard":
      return `Nobody can be elected yet: the witness has no record, and listed members are silent that may lead under a ` +
        `deleted one: ${
          wait.addresses.slice(0, NAMED_ADDRESSES).join(", ")
        }. This member ${waits}, unless they answer; ` +
        `"patient": false skips the wait.${cause}`;
    case "unreachable":
      return `This member cannot reach the voters, which run and elect a leader without it: ${
        wait.addresses.join(", ")
      }. It can take over through the witness, but that takes a little more than one "outage". Open the members' UDP ports ` +
        'to each other for a failover within a "timeout", and for leader(), messages and shards on all members. If an ' +
        `address is wrong, set "source".${cause}`;
    case "blank":
      return wait.isLost
        ? `Nobody can be elected yet: the witness's record was lost, and a member may still lead under it. ${outage} ` +
          `To avoid this wait, keep the store from losing or deleting its data.${cause}`
        : `Nobody can be elected yet: the witness had no record. That is normal at a first start, but a lost record ` +
          `looks the same, and a member may still lead under it. ${outage} At a first start, "patient": false skips ` +
          `this wait, as an option of the member.${cause}`;
    case "notice":
      if (wait.cause === "copy") {
        return `This member's database looks like a copy, such as a dump or a branch. The members that it lists run on ` +
          `another database, and keep this member out. It will therefore start a cluster of its own. ${outage} To avoid ` +
          `this wait, give the copy another "cluster". If all should be one cluster, give them one database.${cause}`;
      }
      return `Nobody can be elected here yet: ${silenceText(wait)}. ${outage} To avoid this wait, let SIGTERM reach ` +
        `the members, and let them close. With a database as the witness, a crash needs no wait if its successor has the same ` +
        `machine and the same "directory", such as a volume.${cause}`;
    case "ended":
      return `Nobody can be elected yet: the voters have ended, and their last votes run out. The cluster ${waits}.${cause}`;
    case "unconfirmed":
      return `Nobody can be elected: the witness has not confirmed the voters for too long.${cause}`;
  }
}

function silenceText({ addresses, cause }: Extract<Wait, { reason: "notice" }>): string {
  const named = addresses.slice(0, NAMED_ADDRESSES).join(", ");
  if (cause === "restart") {
    return `what ran at ${named} before this start did not close, and nothing proves that it has ended`;
  }
  return addresses.length === 1
    ? `the voter at ${named} does not answer. It has ended without closing, or it is out of reach or blocked, and may still lead`
    : `the voters at ${named} do not answer. They have ended without closing, or they are out of reach or blocked, and may still lead`;
}

/** Warns that requests to the witness fail. `now` is in Unix ms. */
export function awayText({ error, lastsUntil }: Contact, now: number): string {
  if (error === BLOCKED_REASON) return BLOCKED_TEXT;
  const left = (lastsUntil ?? now) - now;
  const outlook = left > 0 ? `The cluster can go on for ${secondsOf(left)} without it` : "Nobody can lead without it";
  return `Cannot use the witness: ${
    (error ?? "it does not answer").replace(/[.;]$/u, "")
  }. ${outlook}, and the voters cannot change`;
}

/** Why a witness has not answered, if that is not its fault. */
export const BLOCKED_REASON = "the main thread, which calls it, was blocked";
const BLOCKED_TEXT =
  "This member could not read its witness, because the main thread was blocked. A long block, or a " +
  'series of short ones, ends its leads: see "stallTimeout"';

/** Warns that the record that a member knew is gone. */
export const LOST_RECORD_TEXT: string =
  "The witness's record was deleted or replaced while this member ran, as by a dropped " +
  "table, a restore or a store that restarted empty. The leader may change, and finished jobs may run again";

/** Warns that the witness answers only reads. */
export function refusedWritesText({ error }: Contact): string {
  return `Cannot write to the witness: ${error ?? "it does not answer"}. The voters cannot change`;
}

/** Formats a duration in ms. */
export function secondsOf(ms: number): string {
  return ms < 1000 ? `${Math.max(0, Math.round(ms))} ms` : `${Math.round(ms / 1000)} s`;
}
