/**
 * Decides on which connection a follower forwards a request.
 *
 * A request is sent at most once, so it must not go into a connection that is about to fail. A new connection proves
 * that the leader is there, and is the default. A busy follower _keeps_ one for each connection of a client, so that
 * requests share no more than they would without the follower. It reuses that connection only while the leader gives
 * signs of life, because a machine that has vanished closes no connection.
 *
 * The limits hold for all members and wrappers of this thread together. Past them, a request gets a new connection.
 *
 * @module
 */

import { clearInterval, setInterval } from "node:timers";
import { SYSTEM_CLOCK } from "../base/clock.ts";
import { LIMITS } from "../base/limits.ts";
import { fullBucket, type Rate, takeToken } from "../core/util/bucket.ts";
import { Connection } from "./connection.ts";
import { MAX_REUSE_GAP } from "./keep_alive.ts";
import type { Client } from "./message.ts";

/** For how many ms a new connection or the head of a response counts as a sign of life. */
const FRESH = 10;
/** The ms between two sweeps. A leader that has been silent for as long loses its idle connections, and can shut down. */
const SWEEP_PERIOD = 200;
/** The ms for which no further connection is kept, after a leader has failed to confirm one. */
const PAUSE = 1000;
/** The follower may have to close a kept connection itself, which blocks a port for a minute. Linux has 28 232. */
const NEW_KEPT: Rate = { atOnce: 256, perSecond: 100 };

/** By the `url` in their metadata. */
const upstreams = new Map<unknown, Upstream>();
const newKept = fullBucket(NEW_KEPT, 0);
let keptCount = 0;

/** Returns the leader at the `url` of a member's metadata, or undefined unless that is an HTTP or HTTPS URL. */
export function upstreamAt(text: unknown): Upstream | undefined {
  if (upstreams.has(text)) return upstreams.get(text);
  const url = typeof text === "string" ? URL.parse(text) : null;
  if (url?.protocol !== "http:" && url?.protocol !== "https:") return undefined;
  const upstream = new Upstream(url);
  upstreams.set(text, upstream);
  const timer = setInterval(() => {
    if (upstream.sweep()) return;
    upstreams.delete(text);
    clearInterval(timer);
  }, SWEEP_PERIOD).unref();
  return upstream;
}

/** A client whose request has recently gone to a leader. */
interface Visit {
  at: number;
  kept?: Connection;
}

/** A leader's server. */
export class Upstream {
  readonly url: URL;
  /** Whether only `Connection: close` makes it close first. See `markResponse` in `keep_alive.ts`. */
  wantsCloseHeader = false;
  readonly #visits = new Map<Client, Visit>();
  #heardAt = -Infinity;
  #pausedUntil = -Infinity;

  constructor(url: URL) {
    this.url = url;
  }

  /** Returns the client's kept connection if it may be reused, or begins to connect. */
  connect(client: Client | undefined): Connection {
    if (client === undefined) return this.#open(false);
    const now = SYSTEM_CLOCK.now();
    const visit = this.#visits.get(client);
    // Many clients send only one request.
    if (visit === undefined) this.#visits.set(client, { at: now });
    else visit.at = now;
    if (visit === undefined || now - this.#heardAt > FRESH) return this.#open(false);
    const { kept } = visit;
    if (kept?.isIdle && !kept.isSpent(now)) {
      kept.isIdle = false;
      return kept;
    }
    if (kept?.isIdle) kept.socket.destroy();
    const mayKeep = (kept?.socket.destroyed ?? true) && now >= this.#pausedUntil &&
      keptCount < LIMITS.keptConnections && takeToken(newKept, NEW_KEPT, now);
    return mayKeep ? visit.kept = this.#open(true) : this.#open(false);
  }

  #open(isKept: boolean): Connection {
    const connection = new Connection(this.url, isKept, () => this.noteSignOfLife());
    if (isKept) {
      keptCount += 1;
      connection.socket.once("close", () => keptCount -= 1);
    }
    return connection;
  }

  noteSignOfLife(): void {
    this.#heardAt = SYSTEM_CLOCK.now();
  }

  noteUnconfirmed(): void {
    this.#pausedUntil = SYSTEM_CLOCK.now() + PAUSE;
  }

  /** Closes the idle connections that are of no more use. Returns whether this leader is still in use. */
  sweep(): boolean {
    const now = SYSTEM_CLOCK.now();
    const isSilent = now - this.#heardAt > SWEEP_PERIOD;
    for (const [client, { at, kept }] of this.#visits) {
      const isOver = isSilent || now - at > MAX_REUSE_GAP || (typeof client === "object" && client.destroyed);
      if (kept?.isIdle && (isOver || kept.isSpent(now))) kept.socket.destroy();
      if (isOver && (kept?.socket.destroyed ?? true)) this.#visits.delete(client);
    }
    return !isSilent || this.#visits.size > 0;
  }
}
