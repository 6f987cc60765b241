/**
 * Points a Service without a selector at this pod while its member leads, by writing the Service's EndpointSlice.
 *
 * A leader reads the slice, checks that it still leads, and writes on the condition that the slice is unchanged. So what
 * it replaces never comes from a later leader, however long its write is on the way.
 *
 * @module
 */

import { Backoff } from "../../base/backoff.ts";
import type { Clock } from "../../base/clock.ts";
import { TroubleLog } from "../../base/log/trouble.ts";
import { sleep } from "../../base/waits.ts";
import type { LeadObserver, ObservedMember } from "../../options/lead_observer.ts";
import { ignore, UNHELD_CLOCK } from "../../witness/connection/link.ts";
import { LONGEST_PAUSE } from "../../witness/connection/server_pauses.ts";
import type { ApiClient } from "../api_client.ts";
import { hasStatus, retryAfterOf } from "../api_error.ts";
import { type JsonObject, listAt, textAt } from "../json.ts";
import { MANAGER } from "../labels.ts";
import { API_LIMITS, ROUTE_LIMITS } from "../limits.ts";
import { emptySlice, type LeaderPod, obstacleIn, offerTo, sliceWith } from "./slice.ts";

/** A Service in the pod's namespace, and the way to it. */
export interface RouteOptions {
  readonly client: ApiClient;
  readonly name: string;
  readonly pod: LeaderPod;
  /** Its timers must not keep the process alive. */
  readonly clock?: Clock;
}

/** One leadership. */
interface Lead {
  readonly token: number;
  readonly ended: AbortController;
  /** Whether the slice has named this pod during it. */
  hasRouted: boolean;
}

/** Keeps one Service on one member's pod. It makes no request unless that member leads, or was the last to lead. */
export class LeaderRoute implements LeadObserver {
  readonly #client: ApiClient;
  readonly #name: string;
  readonly #pod: LeaderPod;
  readonly #clock: Clock;
  readonly #member: ObservedMember;
  readonly #paths: { readonly service: string; readonly slice: string };
  readonly #trouble: TroubleLog;
  readonly #stopped = new AbortController();
  #lead: Lead | undefined;
  /** The slice as last seen, while it names this pod and no successor is known. */
  #held: JsonObject | undefined;
  #cancelWait: () => void = ignore;
  #hasWarnedOfRival = false;

  constructor({ client, name, pod, clock = UNHELD_CLOCK }: RouteOptions, member: ObservedMember) {
    this.#client = client;
    this.#name = name;
    this.#pod = pod;
    this.#clock = clock;
    this.#member = member;
    this.#paths = {
      service: `/api/v1/namespaces/${pod.namespace}/services/${name}`,
      slice: `/apis/discovery.k8s.io/v1/namespaces/${pod.namespace}/endpointslices/${name}`,
    };
    this.#trouble = new TroubleLog(member.log, "leader-service", { service: name });
    // A leader keeps its connection between two checks, and for its last write.
    client.join({ signal: this.#stopped.signal, timeout: member.timeout, warn: ignore }).catch(ignore);
  }

  review(): void {
    if (this.#stopped.signal.aborted) return;
    const token = this.#member.token();
    if (token !== (this.#lead?.token ?? null)) {
      this.#endLead();
      if (token === null) this.#cancelWait = this.#clock.after(this.#member.timeout, () => this.#vacate());
      else void this.#keep(this.#lead = { token, ended: new AbortController(), hasRouted: false });
    }
    if (token === null && this.#held !== undefined && this.#member.isLastToLeave()) this.#vacate();
  }

  stop(): void {
    this.#stopped.abort();
    this.#endLead();
  }

  #endLead(): void {
    this.#cancelWait();
    this.#lead?.ended.abort();
    this.#lead = undefined;
  }

  /**
   * Takes this pod out of the slice unless a successor will, because another pod may get its address. It tries once.
   * Doing so at every hand-over would have kube-proxy refuse connections until its next sync.
   */
  #vacate(): void {
    const slice = this.#held;
    this.#held = undefined;
    if (slice === undefined || this.#member.knowsLeader()) return;
    this.#put({ ...slice, endpoints: [] }, this.#stopped.signal).catch(ignore);
  }

  async #keep(lead: Lead): Promise<void> {
    const { signal } = lead.ended;
    const backoff = new Backoff(API_LIMITS.retry, ROUTE_LIMITS.check, this.#clock);
    while (!signal.aborted) {
      let wait: number = ROUTE_LIMITS.check;
      try {
        const obstacle = await this.#mendDespiteConflicts(lead);
        backoff.reset();
        if (obstacle !== undefined) this.#fail(obstacle);
        else this.#trouble.recover(this.#clock.now(), `The Service "${this.#name}" reaches the leader again`);
      } catch (error) {
        if (signal.aborted) return;
        this.#failWith(error);
        wait = backoff.next(Math.min(retryAfterOf(error), LONGEST_PAUSE.others));
      }
      await sleep(wait, signal, this.#clock);
    }
  }

  /** A former leader's last write can come between a read and a write. That is no failure, and needs no pause. */
  async #mendDespiteConflicts(lead: Lead): Promise<string | undefined> {
    for (let attempt = 1;; attempt++) {
      try {
        return await this.#mend(lead);
      } catch (error) {
        if (!hasStatus(error, 409) || attempt === ROUTE_LIMITS.attempts) throw error;
      }
    }
  }

  /** Makes the slice name this pod. Returns an obstacle that only a person can remove, if there is one. */
  async #mend(lead: Lead): Promise<string | undefined> {
    const [name, pod, { signal }] = [this.#name, this.#pod, lead.ended];
    const service = await this.#get(this.#paths.service, signal);
    if (service === undefined) return `it does not exist in the namespace "${pod.namespace}"`;
    const offer = offerTo(service, pod);
    const isServed = offer.endpoints.length > 0;
    let slice = await this.#get(this.#paths.slice, signal);
    if (slice === undefined) {
      if (!isServed) return offer.obstacle;
      this.#confirm(lead);
      // A PUT cannot create a slice, and a Role cannot limit a POST to one name.
      const [body, query] = [emptySlice(name, service, pod), { fieldManager: MANAGER }];
      slice = await this.#client.request({ method: "PATCH", path: this.#paths.slice, query, body, signal });
    }
    const obstacle = obstacleIn(slice, name, pod);
    if (obstacle !== undefined) {
      this.#held = undefined;
      return isServed ? obstacle : offer.obstacle;
    }
    this.#confirm(lead);
    if (lead.hasRouted) this.#warnOfRival(slice);
    const next = sliceWith(slice, service, offer, lead.token);
    if (next !== undefined) slice = await this.#put(next, signal);
    lead.hasRouted = isServed;
    this.#held = isServed ? slice : undefined;
    return offer.obstacle;
  }

  /** Throws unless the lead holds at this moment. A lease ends before the member hears of it. */
  #confirm({ ended }: Lead): void {
    this.review();
    ended.signal.throwIfAborted();
  }

  async #get(path: string, signal: AbortSignal): Promise<JsonObject | undefined> {
    try {
      return await this.#client.request({ path, signal });
    } catch (error) {
      if (hasStatus(error, 404) && error.reason === "NotFound") return undefined;
      throw error;
    }
  }

  #put(body: JsonObject, signal: AbortSignal): Promise<JsonObject> {
    return this.#client.request({ method: "PUT", path: this.#paths.slice, body, signal });
  }

  #warnOfRival(slice: JsonObject): void {
    const rival = textAt(listAt(slice, "endpoints")[0], "targetRef", "name") ?? this.#pod.name;
    if (rival === this.#pod.name || this.#hasWarnedOfRival) return;
    this.#hasWarnedOfRival = true;
    this.#member.log(
      "warn",
      "configuration",
      `The Service "${this.#name}" was pointed at the pod "${rival}" while this member led. Give each cluster a ` +
        "Service of its own",
    );
  }

  #failWith(err: unknown): void {
    if (hasStatus(err, 403)) {
      return this.#fail(
        'the API server forbids it; grant "get" on that Service, and "get", "create", "patch" and "update" on the ' +
          'EndpointSlice of the same name; OpenShift also needs "create" on "endpointslices/restricted"',
        { err },
      );
    }
    const text = `Cannot point the Service "${this.#name}" at this pod: trying again`;
    this.#trouble.fail(this.#clock.now(), { text, fields: { err } });
  }

  #fail(obstacle: string, fields?: { readonly err: unknown }): void {
    const text = `Cannot point the Service "${this.#name}" at this pod: ${obstacle}`;
    this.#trouble.fail(this.#clock.now(), { text, fields, topic: obstacle, isError: true });
  }
}
