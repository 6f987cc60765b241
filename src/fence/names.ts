/**
 * Decides which name of a progress some work may use. Two loops with one cursor would each skip the rows that the other
 * has passed, and only the application can tell its loops apart, so a leader must name each cursor.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import type { FenceHolder } from "../host/work/holder.ts";
import { FENCE } from "./errors.ts";
import { DEFAULT_NAME, type Saved } from "./progress.ts";

const MAX_NAME_BYTES = 60;
/** Each save writes the whole row. With this many values of the largest size, it is still smaller than a schedule's. */
const MAX_NAMES = 64;

const KEEP_PROGRESS = `pass { name: "${DEFAULT_NAME}" } to "fence", which keeps that progress and is safe in a ` +
  "rolling deploy. Under another name it would begin again";
const NEEDS_NAME =
  'the progress of a leader needs a name, as in fence(tx, lead, { name: "mails" }). Give each cursor ' +
  "its own, or two loops skip each other's rows. If this work has saved progress without a name, here or in another " +
  `environment, ${KEEP_PROGRESS}`;
const UNCLAIMED =
  "this election or shard has a progress that was saved without a name. In the loop that has saved it, " +
  `${KEEP_PROGRESS}. Other names work once a transaction with that name has committed. If that loop is idle or gone, ` +
  "commit an empty one before the other loops start";

/** Throws unless the holder can take this value of the option `name`. */
export function checkName(name: unknown, { kind }: FenceHolder): void {
  if (name === undefined) return;
  if (kind === "job") throw FENCE.wrongType("name", "left out in a job, which has one progress of its own", name);
  FENCE.text("name", name, MAX_NAME_BYTES);
}

/** Returns the error to throw if the holder must not use the progress of this name, or that without a name. */
export function refusalOf(saved: Saved, { kind }: FenceHolder, name: string | undefined): Error | undefined {
  if (kind === "job" || name === DEFAULT_NAME) return undefined;
  if (saved.value !== undefined && !saved.isClaimed) {
    return kind === "shard" && name === undefined ? undefined : new TypeError(FENCE.message(UNCLAIMED));
  }
  const names = saved.named?.map(([each]) => each) ?? [];
  if (name === undefined) {
    if (kind === "leader") return new TypeError(FENCE.message(NEEDS_NAME));
    // A loop that has become a shard, and has dropped its name, would begin again.
    return names.length === 0 ? undefined : new TypeError(FENCE.message(
      `the progress of this shard has names, such as ${describe(names[0])}. Pass the one of this cursor as "name", ` +
        `or { name: "${DEFAULT_NAME}" } for a cursor that has had none`,
    ));
  }
  return names.includes(name) || names.length < MAX_NAMES ? undefined : new RangeError(FENCE.message(
    `an election or shard keeps the progress of at most ${MAX_NAMES} names besides "${DEFAULT_NAME}", so ` +
      `${describe(name)} has no room. Keep further cursors in a table of your own, in the same transaction`,
  ));
}
