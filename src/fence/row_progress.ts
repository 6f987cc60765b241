/**
 * Changes the progress in a row that one call of `fence` holds.
 *
 * All names of an election share one column. A transaction may call `fence` for several of them, or roll a save back to
 * a savepoint, so the text that this call has last seen can be stale. Writing on top of that text would undo another
 * name's save, or restore one that was rolled back. So each change is a compare-and-swap.
 *
 * @module
 */

import { SAVE } from "./errors.ts";
import { damagedError, formatSaved, parseSaved, type Saved } from "./progress.ts";
import type { HeldRow } from "./row.ts";

/** The progress of a held row. */
export class RowProgress {
  readonly #row: HeldRow;
  /** What the row should have once the statements that were sent so far have run. */
  #text: string;
  #changeCount = 0;

  constructor(row: HeldRow) {
    this.#row = row;
    this.#text = row.progress;
  }

  get saved(): Saved {
    return parseSaved(this.#text);
  }

  /** Stores the result of `change`, which may be called again. Throws a TypeError if the transaction has ended. */
  async update(change: (saved: Saved) => Saved): Promise<void> {
    const count = ++this.#changeCount;
    for (;;) {
      const expected = this.#text;
      const next = this.#text = formatSaved(change(this.saved));
      const found = await this.#row.swap(expected, next);
      if (found === undefined) {
        throw new TypeError(SAVE.message('the transaction of its "fence" has ended. Call "fence" in each transaction'));
      }
      // If a later save has begun meanwhile, a repeat of this one would overwrite it.
      if (found === next || count !== this.#changeCount) return;
      // The database's bytes differ from the text that they are read as, so no repeat would succeed.
      if (found === expected) throw damagedError(found);
      this.#text = found;
    }
  }
}
