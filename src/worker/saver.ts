/**
 * Steps the core and writes its state file when the core asks for that. The loop gets the effects of such a step only
 * after the write, so a vote is never sent before it is on the disk.
 *
 * @module
 */

import { afterSave, type MemberState, step } from "../core/step.ts";
import type { Effect } from "../core/effect.ts";
import type { Input } from "../core/input.ts";
import type { StateFile } from "./state_file.ts";
import { TroubleLog } from "../base/log/trouble.ts";
import type { Log } from "../base/log/events.ts";

/** Keeps the state of one member in its file, if it has one. */
export class Saver {
  readonly #member: MemberState;
  readonly #file: StateFile | undefined;
  readonly #trouble: TroubleLog;

  constructor(member: MemberState, file: StateFile | undefined, log: Log) {
    this.#member = member;
    this.#file = file;
    this.#trouble = new TroubleLog(log, "state-file");
  }

  /** Processes one input. Throws a StateError if another process has taken the file over. */
  step(input: Input): readonly Effect[] {
    const effects = step(this.#member, input);
    const first = effects[0];
    if (first?.kind !== "save" || this.#file === undefined) return effects;
    const failure = this.#file.save(first.state);
    this.#report(this.#file.path, failure, input.now);
    return afterSave(this.#member, failure === undefined);
  }

  #report(path: string, failure: string | undefined, now: number): void {
    if (failure === undefined) return this.#trouble.recover(now, `The state file ${path} can be written again`);
    const text = `Cannot write the state file ${path}: ${failure}; this member withholds its vote and does not stand ` +
      "for election until a write succeeds";
    this.#trouble.fail(now, { text, fields: { path, reason: failure } });
  }
}
