/**
 * A simulated network that can drop, delay and duplicate datagrams.
 *
 * @module
 */

import type { Message } from "../../../src/core/message/message.ts";
import { electionsIn } from "../../harness/elections_in.ts";
import type { Random } from "./random.ts";

/** A latency distribution. */
export type Delay =
  | { readonly kind: "uniform"; readonly low: number; readonly high: number }
  /** Mostly `low` to `high`, but a share of the datagrams takes anything up to `tail`. */
  | {
    readonly kind: "heavy";
    readonly low: number;
    readonly high: number;
    readonly share: number;
    readonly tail: number;
  };

/** The conditions on a link. */
export interface Weather {
  readonly loss: number;
  readonly duplication: number;
  readonly delay: Delay;
  /** The ms that a receiver needs for each datagram, while later ones queue. Defaults to none. */
  readonly serviceTime?: number;
}

/** Datagrams that may queue for a busy receiver. Further ones are lost. */
const QUEUE = 1000;

/** Returns the service times that a datagram takes. Each claim, vote and release adds to them. */
export function workOf(message: Message): number {
  return 1 + Math.max(0, electionsIn(message) - 1) / 2;
}

/** Network counters. */
export interface NetworkCounts {
  sent: number;
  lost: number;
  duplicated: number;
  blocked: number;
}

/** All links between the machines 0 .. size-1. */
export class Network {
  readonly counts: NetworkCounts = { sent: 0, lost: 0, duplicated: 0, blocked: 0 };
  /** Called when a directed link is cut or restored. */
  onLink: (from: number, to: number, cut: boolean) => void = () => {};
  /** The delays, in ms, of the copies that {@linkcode Network.route} let through. */
  readonly delays = new Float64Array(2);
  /** The island of each machine, if no datagram passes between islands. `heal` leaves them. */
  islands: readonly number[] | undefined;
  /** Active cuts per directed link. Partitions can overlap. */
  readonly #cuts: Uint16Array;
  /** When each directed link last changed, and when the network-wide conditions did. */
  readonly #changed: Float64Array;
  #weatherSince = 0;
  /** When each receiver will have emptied its queue. */
  readonly #busyUntil: Float64Array;
  /** Per-link overrides of the conditions. */
  readonly #weathers = new Map<number, Weather>();
  #size: number;
  #random: Random;
  #weather: Weather;

  /** Returns the time in ms. */
  readonly #clock: () => number;

  constructor(size: number, weather: Weather, random: Random, clock: () => number = () => 0) {
    this.#clock = clock;
    this.#changed = new Float64Array(size * size);
    this.#busyUntil = new Float64Array(size);
    this.#size = size;
    this.#weather = weather;
    this.#random = random;
    this.#cuts = new Uint16Array(size * size);
  }

  /** Returns how many copies of a datagram arrive (0 if it is lost) and fills {@linkcode Network.delays}. It takes `work` service times. */
  route(from: number, to: number, work = 1): number {
    const link = this.#link(from, to);
    const { loss, duplication, delay, serviceTime } = this.#weatherOf(link);
    const random = this.#random;
    this.counts.sent++;
    if (this.#cuts[link]! > 0 || this.islands?.[from] !== this.islands?.[to]) {
      this.counts.blocked++;
      return 0;
    }
    const wait = serviceTime === undefined ? 0 : this.#enqueue(to, serviceTime, work);
    if (wait === undefined || (loss > 0 && random.chance(loss))) {
      this.counts.lost++;
      return 0;
    }
    this.delays[0] = wait + this.#draw(delay);
    if (duplication === 0 || !random.chance(duplication)) return 1;
    this.counts.duplicated++;
    this.delays[1] = wait + this.#draw(delay);
    return 2;
  }

  /** Adds a cut to a directed link. */
  cut(from: number, to: number): void {
    const link = this.#link(from, to);
    const before = this.#cuts[link]!;
    this.#cuts[link] = before + 1;
    if (before > 0) return;
    this.#changed[link] = this.#clock();
    this.onLink(from, to, true);
  }

  /** Adds a cut to every link between `side` and the other machines. */
  separate(side: readonly number[]): void {
    for (let other = 0; other < this.#size; other++) {
      for (const one of side.includes(other) ? [] : side) {
        this.cut(one, other);
        this.cut(other, one);
      }
    }
  }

  /** Removes one cut. */
  mend(from: number, to: number): void {
    const link = this.#link(from, to);
    const before = this.#cuts[link]!;
    if (before === 0) return;
    this.#cuts[link] = before - 1;
    if (before > 1) return;
    this.#changed[link] = this.#clock();
    this.onLink(from, to, false);
  }

  /** Removes all cuts from a directed link. */
  restore(from: number, to: number): void {
    const link = this.#link(from, to);
    if (this.#cuts[link]! > 1) this.#cuts[link] = 1;
    this.mend(from, to);
  }

  /** Returns the time since which a link has delivered every datagram within `most` ms, or Infinity. */
  cleanSince(from: number, to: number, most: number): number {
    const link = this.#link(from, to);
    const { loss, delay, serviceTime } = this.#weatherOf(link);
    if (serviceTime !== undefined) return Infinity;
    const isClean = this.#cuts[link] === 0 && loss === 0 && delay.kind === "uniform" && delay.high <= most;
    return isClean ? Math.max(this.#changed[link]!, this.#weatherSince) : Infinity;
  }

  /** Whether a direction is cut. */
  isCut(from: number, to: number): boolean {
    return this.#cuts[this.#link(from, to)]! > 0;
  }

  /** Overrides a directed link's conditions. Undefined removes the override. */
  setLink(from: number, to: number, weather: Weather | undefined): void {
    const link = this.#link(from, to);
    this.#changed[link] = this.#clock();
    if (weather === undefined) this.#weathers.delete(link);
    else this.#weathers.set(link, weather);
  }

  /** Sets the network-wide conditions. */
  setWeather(weather: Weather): void {
    this.#weatherSince = this.#clock();
    this.#weather = weather;
  }

  /** Removes all cuts and per-link overrides. */
  heal(): void {
    for (const [link, cuts] of this.#cuts.entries()) {
      if (cuts > 0) this.onLink(Math.floor(link / this.#size), link % this.#size, false);
    }
    this.#cuts.fill(0);
    this.#changed.fill(this.#clock());
    this.#weathers.clear();
  }

  #weatherOf(link: number): Weather {
    return this.#weathers.size === 0 ? this.#weather : this.#weathers.get(link) ?? this.#weather;
  }

  /** Returns the ms until a receiver has processed one more datagram, or undefined if its queue is full. */
  #enqueue(to: number, serviceTime: number, work: number): number | undefined {
    const now = this.#clock();
    const wait = Math.max(0, this.#busyUntil[to]! - now) + work * serviceTime;
    if (wait > QUEUE * serviceTime) return undefined;
    this.#busyUntil[to] = now + wait;
    return wait;
  }

  #draw(delay: Delay): number {
    const random = this.#random;
    if (delay.kind === "heavy" && random.chance(delay.share)) return random.between(delay.high, delay.tail);
    return random.between(delay.low, delay.high);
  }

  #link(from: number, to: number): number {
    return from * this.#size + to;
  }
}
