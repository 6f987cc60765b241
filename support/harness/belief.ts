/**
 * Records when processes report leading and detects overlaps.
 *
 * @module
 */

/** A period in which every `isLeader()` call returned true. Times are in ms on the `MachineClock`. */
export interface Belief {
  /** The time of the first sample. */
  readonly from: number;
  /** The time of the last sample. */
  readonly to: number;
  readonly token: number | null;
}

/** A leadership period and its member. */
export interface MemberBelief extends Belief {
  readonly member: string;
}

/** The first sample after a pause. */
export interface FirstAnswer {
  /** The length of the pause in ms. */
  readonly pause: number;
  readonly leads: boolean;
}

/** The part of a Democracy that is sampled. */
export interface Believer {
  isLeader(): boolean;
  readonly token: number | null;
}

/** A longer gap between samples, in ms, counts as a pause. */
const PAUSE = 250;

/** The leadership samples of one process, taken as often as possible. */
export class BeliefLog {
  readonly beliefs: Belief[] = [];
  readonly firstAnswers: FirstAnswer[] = [];
  samples = 0;
  /** The longest gap between samples in ms, excluding pauses. */
  longestGap = 0;
  readonly #now: () => number;
  #last: number | undefined;
  #believes = false;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Takes one sample. */
  sample(believer: Believer): void {
    let at = this.#now();
    let leads = believer.isLeader();
    // Resample if the process was paused mid-sample, because the timestamp is then unreliable.
    while (this.#now() - at > PAUSE) {
      at = this.#now();
      leads = believer.isLeader();
    }
    const pause = at - (this.#last ?? at);
    if (pause > PAUSE) this.firstAnswers.push({ pause, leads });
    else this.longestGap = Math.max(this.longestGap, pause);
    this.samples += 1;
    this.#last = at;
    this.#note(at, leads, leads ? believer.token : null);
  }

  #note(at: number, leads: boolean, token: number | null): void {
    const current = this.#believes ? this.beliefs.at(-1) : undefined;
    this.#believes = leads;
    if (!leads) return;
    // The lease may expire between `isLeader()` and reading the token.
    if (current === undefined || (token !== null && token !== current.token)) {
      this.beliefs.push({ from: at, to: at, token });
    } else {
      this.beliefs[this.beliefs.length - 1] = { ...current, to: at };
    }
  }
}

/** The overlap between leaderships. */
export interface Contradiction {
  /** Total time with two or more leaders. */
  readonly ms: number;
  /** The number of overlapping pairs, including those that share only an instant. */
  readonly pairs: number;
}

/** Looks for an instant at which two different members believed that they led. */
export function contradiction(beliefs: readonly MemberBelief[]): Contradiction {
  let pairs = 0;
  for (const [index, one] of beliefs.entries()) {
    for (const other of beliefs.slice(index + 1)) {
      if (one.member !== other.member && one.from <= other.to && other.from <= one.to) pairs += 1;
    }
  }
  return { ms: doubled(beliefs), pairs };
}

/** Returns the total time with two or more leaders. */
function doubled(beliefs: readonly Belief[]): number {
  const edges = beliefs.flatMap(({ from, to }) => [{ at: from, step: 1 }, { at: to, step: -1 }]);
  edges.sort((one, other) => one.at - other.at || one.step - other.step);
  let ms = 0;
  let believers = 0;
  let since = 0;
  for (const { at, step } of edges) {
    if (believers >= 2) ms += at - since;
    believers += step;
    since = at;
  }
  return ms;
}
