/**
 * Withholds a leadership until its fencing token is minted outside the cluster, then reports it with that token.
 *
 * @module
 */

import type { Effect, LeaderInfo } from "../core/effect.ts";
import { LIMITS } from "../base/limits.ts";

/** An effect that reports whether this member leads. */
type View = Extract<Effect, { kind: "lead" }>;

/** Filters the core's effects before they are reported. */
export class MintGate {
  readonly #id: string;
  readonly #ask: (term: number | null) => void;
  /** The leadership according to the core. Undefined while the core does not lead. */
  #view: View | undefined;
  /** The last term for which a token was requested. */
  #asked = 0;
  /** The last term for which a token was minted. */
  #minted = 0;
  /** The token that was minted for `#minted`. */
  #token = 0;
  /** Effects held until the token arrives. */
  #held: Effect[] = [];
  /** Whether the term was raised since a token was last accepted. */
  #caughtUp = false;

  /** `id` is this member's id. `ask` requests a token for a term, or cancels the request with `null`. */
  constructor(id: string, ask: (term: number | null) => void) {
    this.#id = id;
    this.#ask = ask;
  }

  /** Returns the effects to apply now in place of `effect`. */
  pass(effect: Effect): Effect[] {
    switch (effect.kind) {
      case "lead":
        return [this.#look(effect)];
      case "elected":
        return this.#hold(effect, effect.token);
      case "leader": {
        if (effect.leader?.id === this.#id) return this.#hold(effect, effect.leader.token);
        const untold = this.#held.some(({ kind }) => kind === "leader");
        this.#held = this.#held.filter(({ kind }) => kind !== "leader");
        return untold && effect.leader === undefined ? [] : [effect];
      }
      case "resigned": {
        const untold = this.#held.some(({ kind }) => kind === "elected");
        this.#held = this.#held.filter(({ kind }) => kind !== "elected");
        // Report the token that the application was given. With quorum "none", the term may have risen since that token
        // was minted.
        return untold ? [] : [{ ...effect, token: this.#token }];
      }
      default:
        return [effect];
    }
  }

  /**
   * Returns whether to raise the term above the minted `token` and mint again, so that term and token agree. This
   * happens at most once before a token is accepted, because tokens from a clock, or from a sequence with gaps, would
   * be ahead of every raised term. A token far ahead of `wall` (ms since 1970) is used for fencing only, because peers
   * would refuse it as a term.
   */
  catchUp(term: number, token: number, wall: number): boolean {
    if (this.#caughtUp || this.#view?.term !== term || token <= term || token > wall + LIMITS.clockLead) return false;
    this.#caughtUp = true;
    return true;
  }

  /** Records the `token` minted for `term` and returns the effects that it unblocks. */
  minted(term: number, token: number): Effect[] {
    if (this.#view?.term !== term) return [];
    this.#minted = term;
    this.#token = token;
    this.#caughtUp = false;
    // With quorum "none" the term may have been raised since `elected` was held back.
    const told = [this.#view, ...this.#held].map((effect) =>
      effect.kind === "elected" ? { ...effect, token } : this.#withToken(effect)
    );
    this.#held = [];
    return told;
  }

  /** Whether the token for this term has arrived. */
  isMinted(term: number): boolean {
    return term === this.#minted;
  }

  /** Returns the leader with the token to report. */
  named(leader: LeaderInfo): LeaderInfo {
    return leader.id === this.#id && leader.token === this.#minted ? { ...leader, token: this.#token } : leader;
  }

  #look(view: View): View {
    this.#view = view.leading ? view : undefined;
    const { term } = view;
    if (view.leading && term === this.#minted) return { ...view, term: this.#token };
    if (view.leading && term !== this.#asked) this.#ask(this.#asked = term);
    if (!view.leading && this.#asked === term && this.#minted !== term) this.#ask(null);
    return { ...view, leading: false };
  }

  #hold(effect: Effect, term: number): Effect[] {
    if (term === this.#minted) return [this.#withToken(effect)];
    this.#held = [...this.#held.filter(({ kind }) => kind !== effect.kind), effect];
    return [];
  }

  /** Replaces the term with the minted token in an effect about this member's leadership. */
  #withToken(effect: Effect): Effect {
    const term = this.#minted;
    const token = this.#token;
    switch (effect.kind) {
      case "lead":
        return effect.term === term ? { ...effect, term: token } : effect;
      case "elected":
        return effect.token === term ? { ...effect, token } : effect;
      case "leader":
        return { ...effect, leader: effect.leader && this.named(effect.leader) };
      default:
        return effect;
    }
  }
}
