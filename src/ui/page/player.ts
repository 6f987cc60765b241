/**
 * Playback controls for a recorded trace: a slider, step buttons and variable speed.
 *
 * @module
 */

import { byId, setAttribute, setText } from "./dom.ts";
import { formatSimulated, type Span } from "./layout.ts";

/** Returns the first time in `stops` after `at`, or the last one before it, or undefined if there is none. */
export function stopFrom(stops: readonly number[], at: number, forward: boolean): number | undefined {
  // Skip stops at the current position, or stepping would get stuck.
  const near = 0.5;
  return forward ? stops.find((stop) => stop > at + near) : stops.findLast((stop) => stop < at - near);
}

/** Returns the position after playing for `elapsed` ms. */
export function advance(at: number, elapsed: number, speed: number, end: number): number {
  return Math.min(end, at + elapsed * speed);
}

export class Player {
  /** The time shown. */
  at: number;
  readonly #span: Span;
  readonly #stops: readonly number[];
  readonly #slider = byId<HTMLInputElement>("slider");
  readonly #play = byId("play");
  #playing = false;
  #frame = 0;

  /** `stops` are the sorted times that the step buttons jump to. */
  constructor(span: Span, stops: readonly number[], onMove: () => void) {
    this.#span = span;
    this.#stops = stops;
    this.at = span.from;
    setAttribute(this.#slider, "min", String(Math.floor(span.from)));
    setAttribute(this.#slider, "max", String(Math.ceil(span.to)));
    this.#slider.addEventListener("input", () => this.#move(Number(this.#slider.value), onMove));
    this.#play.addEventListener("click", () => this.#toggle(onMove));
    byId("back").addEventListener("click", () => this.#jump(false, onMove));
    byId("forth").addEventListener("click", () => this.#jump(true, onMove));
  }

  /** Goes to a time. */
  seek(at: number): void {
    this.at = Math.min(this.#span.to, Math.max(this.#span.from, at));
    this.#slider.value = String(Math.round(this.at));
  }

  /** Displays the current position, and gives screen readers that position together with `text`. */
  tell(text: string): void {
    setText(byId("position"), formatSimulated(this.at));
    // During playback, constant updates would drown out other announcements.
    if (!this.#playing) setAttribute(this.#slider, "aria-valuetext", `${formatSimulated(this.at, 2)}: ${text}`);
  }

  #move(at: number, onMove: () => void): void {
    this.seek(at);
    onMove();
  }

  #jump(forward: boolean, onMove: () => void): void {
    const stop = stopFrom(this.#stops, this.at, forward);
    this.#move(stop ?? (forward ? this.#span.to : this.#span.from), onMove);
  }

  #toggle(onMove: () => void): void {
    this.#playing = !this.#playing;
    if (this.#playing && this.at >= this.#span.to) this.seek(this.#span.from);
    setText(this.#play, this.#playing ? "Stop" : "Play");
    this.#frame = performance.now();
    if (this.#playing) this.#next(onMove);
  }

  #next(onMove: () => void): void {
    requestAnimationFrame((time) => {
      if (!this.#playing) return;
      const speed = Number(byId<HTMLSelectElement>("speed").value);
      this.seek(advance(this.at, Math.max(0, time - this.#frame), speed, this.#span.to));
      this.#frame = time;
      if (this.at >= this.#span.to) this.#toggle(onMove);
      onMove();
      this.#next(onMove);
    });
  }
}
