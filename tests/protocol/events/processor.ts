/**
 * A processor that all replicas share, and that handles only so many datagrams a second. The others wait in one queue,
 * so each needless datagram delays all later ones. Times are in ms.
 */

import { weatherOf } from "../../../support/simulate/scale/cluster_plan.ts";
import type { Service } from "./service.ts";

/** The time for which the delay stays the same. */
const STEP = 20;

export class Processor {
  readonly #service: Service;
  /** The datagrams that it handles per ms. */
  readonly #speed: number;
  /** The datagrams that the replicas' sockets hold. Further ones are lost. */
  readonly #room: number;
  #queued = 0;

  /** `load` is the share of the processor that the replicas need to ping each other once per interval. */
  constructor(service: Service, load: number) {
    const { pods: { length }, world: { plan } } = service;
    this.#service = service;
    this.#speed = length * (length - 1) / plan.interval / load;
    this.#room = length * plan.socketBuffer;
  }

  /** Handles no datagram for `ms`. The replicas' timers go on, and fill the queue. */
  stall(ms: number): void {
    for (let left = ms; left > 0; left -= STEP) this.#step(left);
  }

  /** Works for `ms`. */
  run(ms: number): void {
    for (let left = ms; left > 0; left -= STEP) {
      this.#step(0);
      this.#queued = Math.max(0, this.#queued - this.#speed * STEP);
    }
  }

  #step(stalledFor: number): void {
    const { network } = this.#service.world;
    const isFull = this.#queued >= this.#room;
    const wait = stalledFor + (this.#queued + 1) / this.#speed;
    network.setWeather({ ...weatherOf(isFull ? 1 : 0), delay: { kind: "uniform", low: wait, high: wait } });
    const before = network.counts.sent;
    this.#service.run(STEP);
    if (!isFull) this.#queued += network.counts.sent - before;
    network.setWeather(weatherOf(0));
  }
}
