/**
 * A route of the leader's Service whose member and timers a test controls.
 *
 * @module
 */

import { ApiClient, type ApiOptions } from "../../src/kubernetes/api_client.ts";
import { LeaderRoute } from "../../src/kubernetes/leader_service/route.ts";
import type { LeaderPod } from "../../src/kubernetes/leader_service/slice.ts";
import { until } from "../../support/harness/waiting.ts";

export const SERVICES = "/api/v1/namespaces/shop/services";
export const SERVICE = `${SERVICES}/leader`;
export const SLICE = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/leader";

/** The route of one pod to the Service `shop/leader`. */
export class SteppedRoute implements Disposable {
  token: number | null = null;
  knowsLeader = false;
  isLastToLeave = false;
  /** Each line as `level event text`. */
  readonly lines: string[] = [];
  readonly timers = new Set<{ readonly ms: number; run(): void }>();
  readonly client: ApiClient;
  readonly route: LeaderRoute;
  #now = 0;

  /** `code` can have the classes of an earlier release. */
  constructor(api: ApiOptions, pod: Partial<LeaderPod> = {}, code = { ApiClient, LeaderRoute }) {
    const after = (ms: number, run: () => void) => {
      const timer = { ms, run };
      this.timers.add(timer);
      return () => this.timers.delete(timer);
    };
    const clock = { after, now: () => this.#now, wall: () => this.#now, jitter: () => 0 };
    this.client = new code.ApiClient({ ...api, environment: {} });
    this.route = new code.LeaderRoute(
      { client: this.client, name: "leader", pod: { name: "app-0", ip: "10.0.0.7", namespace: "shop", ...pod }, clock },
      {
        timeout: 1000,
        log: (level, event, text) => this.lines.push(`${level} ${event} ${text}`),
        token: () => this.token,
        knowsLeader: () => this.knowsLeader,
        isLastToLeave: () => this.isLastToLeave,
      },
    );
  }

  /** Begins a lead, or ends it with `null`. Resolves with the route's next wait, in ms. */
  lead(token: number | null): Promise<number> {
    this.token = token;
    this.route.review();
    return this.#rested();
  }

  /** Ends the present wait. */
  wake(): void {
    for (const timer of [...this.timers]) {
      this.timers.delete(timer);
      this.#now += timer.ms;
      timer.run();
    }
  }

  /** Lets the leader check once more. Resolves with its next wait, in ms. */
  check(): Promise<number> {
    this.wake();
    return this.#rested();
  }

  async #rested(): Promise<number> {
    await until("the route waits", () => this.timers.size > 0, 30_000, 1);
    return [...this.timers][0]!.ms;
  }

  [Symbol.dispose](): void {
    this.route.stop();
  }
}
