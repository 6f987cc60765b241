/**
 * `checkWitness`, which tests that a witness keeps its contract. A witness is a store that holds one text under each
 * key, and offers `read` and `swap`, which is a compare-and-swap.
 *
 * @module
 */

import { Checks } from "../base/checks.ts";
import { describe } from "../base/errors.ts";
import { BOUNDS, LIMITS } from "../base/limits.ts";
import type { Witness } from "../contracts/witness.ts";
import { requireRuntime } from "../base/runtime.ts";
import { isError } from "../base/error_code.ts";
import { checkRange, MAX_SPAN } from "./ranges.ts";

/** Options for {@linkcode checkWitness}. */
export interface WitnessCheckOptions {
  /**
   * The key to write under. It must hold no text yet. The check also writes under this key with `-2` appended.
   *
   * @default "democracy-check-" and a random suffix
   */
  readonly key?: string;
  /**
   * Another client of the same store, with its own connection. The calls then alternate between the two, which reveals
   * a cache or a lock that works only within one client.
   *
   * @default The witness itself
   */
  readonly second?: Witness;
  /**
   * How long one call may take, in ms of real time.
   *
   * @default 10_000
   */
  readonly timeout?: number;
}

const SECOND = "-2";
/** How many concurrent swaps try to replace the same text in one race. `RACES` is the number of races. */
const RIVALS = 5;
const RACES = 3;
const WRITES = 5;

/** Makes checked calls on one key of the witness, and tracks in `text` what that key should hold. */
class Register {
  text: string | undefined;
  readonly #clients: readonly Witness[];
  #calls = 0;
  readonly #key: string;
  readonly #timeout: number;

  constructor(clients: readonly Witness[], key: string, timeout: number) {
    this.#clients = clients;
    this.#key = key;
    this.#timeout = timeout;
  }

  /**
   * Reads the key. A result of `null` is treated as `undefined`, because members also accept both for a missing text.
   */
  async read(stop = new AbortController()): Promise<unknown> {
    return await this.#limit("read", this.#nextClient().read(this.#key, stop.signal), stop) ?? undefined;
  }

  async swap(expected: string | undefined, next: string, stop = new AbortController()): Promise<boolean> {
    const isStored: unknown = await this.#limit(
      "swap",
      this.#nextClient().swap(this.#key, expected, next, stop.signal),
      stop,
    );
    if (typeof isStored !== "boolean") throw new Breach(`swap() returned ${describe(isStored)}, not true or false`);
    if (isStored) this.text = next;
    return isStored;
  }

  async verify(stop?: AbortController): Promise<void> {
    const text = await this.read(stop);
    if (text !== this.text) throw new Breach(`read() returned ${shown(text)}, not ${shown(this.text)}`);
  }

  /** Swaps, and checks both the answer and what is stored afterwards. */
  async expect(expected: string | undefined, next: string): Promise<void> {
    const { text } = this;
    const isStored = await this.swap(expected, next);
    if (isStored !== (expected === text)) {
      throw new Breach(`swap() returned ${isStored} when it expected ${shown(expected)} and ${shown(text)} was stored`);
    }
    await this.verify();
  }

  async race(): Promise<void> {
    const { text } = this;
    const swaps = Array.from({ length: RIVALS }, (_, rival) => this.swap(text, `${text ?? "rival"} ${rival}`));
    const winners = (await Promise.all(swaps)).filter(Boolean).length;
    if (winners !== 1) throw new Breach(`${winners} of ${RIVALS} swaps of ${shown(text)} returned true`);
    await this.verify();
  }

  #nextClient(): Witness {
    return this.#clients[this.#calls++ % this.#clients.length]!;
  }

  #limit<Value>(method: string, call: Promise<Value>, stop: AbortController): Promise<Value> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new Breach(`${method}() did not settle within ${this.#timeout} ms`));
        stop.abort();
      }, this.#timeout);
      Promise.resolve(call).finally(() => clearTimeout(timer)).then(resolve, reject);
    });
  }
}

/** The witness has broken the contract by a wrong or late answer. An error that the witness throws is not a Breach. */
class Breach extends Error {}

function shown(text: unknown): string {
  return typeof text === "string" && text.length > 40
    ? `${describe(text)} (${text.length} characters)`
    : describe(text);
}

/**
 * The clauses of the contract by name, each with its check. They run in this order on the same two keys, so each check
 * starts from the texts that the previous check has left.
 */
const CLAUSES: Readonly<Record<string, (one: Register, other: Register) => Promise<void>>> = {
  "a missing key has no text": async (one) => {
    await one.verify().catch((error) => {
      throw error instanceof Breach
        ? new Breach(`${error.message}; if an earlier check left it, use another key`)
        : error;
    });
    await one.expect("absent", "first");
  },
  "a text is created once": async (one) => {
    await one.expect(undefined, "first");
    await one.expect(undefined, "again");
  },
  "a swap replaces the expected text": (one) => one.expect("first", "second"),
  "a stale swap changes nothing": async (one) => {
    await one.expect("first", "third");
    // The stored text already equals the new text. The swap must still fail, because the expected text is wrong.
    await one.expect("first", "second");
  },
  "keys are independent": (_, other) => other.verify(),
  "concurrent swaps have one winner": async (one, other) => {
    for (let race = 0; race < RACES; race++) await other.race();
    await one.verify();
  },
  "a read sees the latest swap": async (one) => {
    for (let write = 0; write < WRITES; write++) await one.expect(one.text, `write ${write}`);
  },
  "texts are kept and compared exactly": async (one) => {
    const texts = ['{ "b": 1.0,  "a": "\\u0041 \'%_" }\n', "é e\u0301 選挙 🗳", "x".repeat(LIMITS.recordBytes), "case"];
    for (const text of texts) await one.expect(one.text, text);
    for (const near of ["CASE", "case ", "cas"]) await one.expect(near, "near");
  },
  "an aborted call throws or tells the truth": async (one) => {
    for (const isEarly of [true, false]) await abortCalls(one, isEarly);
  },
};

/**
 * Aborts a read and a swap, before the call if `isEarly` and otherwise just after it. The witness may throw, or ignore
 * the signal and finish. It must not report an abort as a missing text or as a failed comparison.
 */
async function abortCalls(one: Register, isEarly: boolean): Promise<void> {
  const aborted = <Value>(call: (stop: AbortController) => Promise<Value>): Promise<Value | undefined> => {
    const stop = new AbortController();
    if (isEarly) stop.abort();
    const outcome = call(stop).catch((error) => error instanceof Breach ? Promise.reject(error) : undefined);
    stop.abort();
    return outcome;
  };
  await aborted((stop) => one.verify(stop));
  const { text } = one;
  const isStored = await aborted((stop) => one.swap(text, `after ${text}`, stop));
  if (isStored === false) throw new Breach("swap() returned false although the expected text was stored");
  // A swap that threw may still take effect later. Settle that with a second swap of the same expected text: either the
  // second succeeds and the first no longer can, or the second fails because the first has taken effect.
  if (isStored === undefined && !await one.swap(text, `instead of ${text}`)) one.text = `after ${text}`;
  await one.verify();
}

/**
 * Checks that a witness keeps its contract: missing keys, creation, swaps, stale and concurrent swaps, reads after
 * writes, exact texts of up to 8192 bytes, and aborted calls. It makes about 90 calls, and leaves texts under two keys.
 *
 * It cannot show that a store keeps its writes through a crash or a failover. Without the option `second`, it also
 * cannot show that separate clients see the same data.
 *
 * @param witness The witness, connected to a healthy store.
 * @param options The key, a second client and the time limit.
 * @returns Resolves if the witness keeps every clause.
 * @throws {Error} If it breaks one. The message names the clause, and `cause` is the witness's own error, if any.
 * @throws {TypeError | RangeError} If an argument is invalid.
 *
 * @example
 * ```ts
 * import { checkWitness, memoryNetwork } from "@polis/democracy/testing";
 *
 * await checkWitness(memoryNetwork().witness());
 * ```
 */
export async function checkWitness(witness: Witness, options: WitnessCheckOptions = {}): Promise<void> {
  requireRuntime("check the witness");
  const { key = `democracy-check-${crypto.randomUUID()}`, timeout = LIMITS.storeCallTimeout, second = witness } =
    options;
  new Checks("check the witness").known(options, ["key", "second", "timeout"]);
  if ([witness, second].some((each) => typeof Object(each).read !== "function" || typeof each.swap !== "function")) {
    throw new TypeError("Cannot check the witness: it must be an object with the methods read and swap");
  }
  const longest = BOUNDS.maxNameBytes - SECOND.length;
  if (typeof key !== "string" || key === "" || key.length > longest) {
    throw new TypeError(`"key" must be a text of 1 to ${longest} characters, got ${describe(key)}`);
  }
  checkRange("timeout", timeout, 1, MAX_SPAN);
  const one = new Register([witness, second], key, timeout);
  const other = new Register([witness, second], key + SECOND, timeout);
  for (const [clause, check] of Object.entries(CLAUSES)) {
    await check(one, other).catch((error) => {
      const broken = `The witness breaks the clause "${clause}"`;
      if (error instanceof Breach) throw new Error(`${broken}: ${error.message}`);
      throw new Error(`${broken}: a call threw ${isError(error) ? error : describe(error)}`, { cause: error });
    });
  }
}
