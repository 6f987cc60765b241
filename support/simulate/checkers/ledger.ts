/**
 * Tracks claims and grants per election and checks that tokens increase.
 *
 * @module
 */

import type { ElectionName, Message } from "../../../src/core/message/message.ts";
import { Failure } from "./failure.ts";
import { EPOCH, type Machine } from "../world/machine.ts";

/** One period of leadership. */
export interface Leadership {
  readonly member: string;
  readonly boot: string;
  readonly term: number;
  /** When the candidacy began and created the token, and when it won. */
  readonly mintedAt: number;
  readonly at: number;
}

/** A record of claimed and granted terms. */
export class Ledger<MemberState> {
  /** Terms that did not increase because a majority restarted and lost its state. This is a documented limitation. */
  forgotten = 0;
  /** The boots that granted a term to a boot, by `election term boot`. */
  readonly #granted = new Map<string, Set<string>>();
  /** The boot that claimed a term last, by `election term address`. */
  readonly #claiming = new Map<string, string>();
  readonly #succeeding = new Set<string>();
  /** When a term was claimed first, by `election term boot`. */
  readonly #minted = new Map<string, number>();
  /** The disk of each boot that has one. */
  readonly #disks = new Map<string, object>();
  #spread = { low: Infinity, high: -Infinity };
  readonly #drift: number;

  /** A witness keeps the terms that were claimed after this time, whatever becomes of their voters. */
  #keptAfter: number;
  readonly #places = new Set<string>();

  /** `drift` bounds how far clocks drift apart. */
  constructor(drift: number, hasWitness = false) {
    this.#drift = drift;
    this.#keptAfter = hasWitness ? -Infinity : Infinity;
  }

  /** A process starts. It must remember the terms of all earlier processes on its disk. */
  started({ boot, storage, place }: Machine<MemberState>, time: number): void {
    if (storage !== undefined) this.#disks.set(boot, storage);
    if (place === undefined) return;
    // It proves that the earlier process in its place has ended, but does not know that one's terms.
    if (this.#places.has(place)) this.mayForget(time);
    this.#places.add(place);
  }

  /** With a witness: voters are replaced without a word from them, so the terms claimed until now may be lost. */
  mayForget(time: number): void {
    this.#keptAfter = time;
  }

  /** Records an external term, which may be ahead of all clocks. */
  raised(term: number, time: number): void {
    this.#spread.high = Math.max(this.#spread.high, term - EPOCH - time);
  }

  /** Tracks the maximum skew between wall clocks. */
  noteWall(machine: Machine<MemberState>, time: number): void {
    const ahead = machine.clock.wallAt(time) - EPOCH - time;
    this.#spread.low = Math.min(this.#spread.low, ahead);
    this.#spread.high = Math.max(this.#spread.high, ahead);
  }

  /** Records a sent message. */
  sent(machine: Machine<MemberState>, address: string, message: Message, time: number): void {
    const isHeartbeat = message.kind === "ack" || message.kind === "ping";
    const answer = isHeartbeat || message.kind === "votes" ? message.answer : undefined;
    for (const { election, term, refusal } of answer?.votes ?? []) {
      if (refusal !== undefined) continue;
      // Another process may have the candidate's address by now.
      const key = `${election} ${term} ${this.#claiming.get(`${election} ${term} ${address}`)}`;
      let voters = this.#granted.get(key);
      if (voters === undefined) this.#granted.set(key, voters = new Set());
      voters.add(machine.boot);
    }
    const request = message.kind === "ping" || message.kind === "claims" ? message.request : undefined;
    for (const { election, term, succeeds } of request?.claims ?? []) {
      const key = `${election} ${term} ${machine.boot}`;
      this.#claiming.set(`${election} ${term} ${machine.plan.address}`, machine.boot);
      if (!this.#minted.has(key)) this.#minted.set(key, time);
      if (succeeds !== undefined) this.#succeeding.add(key);
    }
  }

  /** Whether the term was claimed as the successor of a released term. */
  succeeds(election: ElectionName, term: number, boot: string): boolean {
    return this.#succeeding.has(`${election} ${term} ${boot}`);
  }

  /** When the term was claimed first. */
  mintedAt(election: ElectionName, term: number, boot: string): number | undefined {
    return this.#minted.get(`${election} ${term} ${boot}`);
  }

  /**
   * Checks that tokens increase. The only exception is when none of the new leader's voters could remember the old term
   * and the wall clocks could not compensate.
   */
  expectGrowth(election: ElectionName, earlier: readonly Leadership[], next: Leadership): void {
    let unknown = false;
    for (const before of earlier) {
      if (before.term < next.term) continue;
      unknown = true;
      const detail = `${next.member} has token ${next.term} after ${before.member}'s ${before.term}${
        election === "" ? "" : ` in "${election}"`
      }`;
      if (before.mintedAt > this.#keptAfter) {
        throw new Failure(next.at, "token", `${detail}, although the voters handed over`);
      }
      const voters = this.#voters(election, next);
      for (const voter of this.#voters(election, before)) {
        if (voters.has(voter)) {
          throw new Failure(next.at, "token", `${detail}, although a voter remembered the earlier term`);
        }
      }
      // Clock skew cannot excuse a token that was created earlier. Its candidate should have given up long ago.
      const gap = next.mintedAt - before.mintedAt;
      if (gap < 0) throw new Failure(next.at, "token", `${detail}, and its candidacy began earlier`);
      // Wall clocks also drift between samples.
      const spread = this.#spread.high - this.#spread.low + this.#drift * next.at;
      if (spread < gap) throw new Failure(next.at, "token", `${detail}, though wall clocks agree`);
    }
    if (unknown) this.forgotten++;
  }

  #voters(election: ElectionName, { term, boot }: Leadership): Set<string | object> {
    const boots = [...this.#granted.get(`${election} ${term} ${boot}`) ?? [], boot];
    return new Set(boots.map((voter) => this.#disks.get(voter) ?? voter));
  }
}
