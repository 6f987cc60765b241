/**
 * Stores any text in a database whose encoding, such as LATIN1, lacks some characters.
 *
 * A character that the encoding lacks is stored as an escape like `{U+0141}`. All others are stored unchanged, so rows
 * without escapes keep their keys and texts.
 *
 * The fence's table uses the same escapes. Whoever converts such a database to UTF8 must replace them in both tables,
 * or a job or cluster with an escape in its name loses its record.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import type { Send } from "./batches.ts";
import { literal } from "./names.ts";

/** Runs statements in one transaction, and returns the value of the last. */
export type Ask = (statements: readonly string[]) => Promise<string | undefined>;

const NON_ASCII = /\P{ASCII}/gu;
const ESCAPED_CHARACTER = /\{U\+((?:10|[1-9A-F])?[\dA-F]{4})\}/gu;
const COMPLETE_ENCODINGS: readonly unknown[] = ["UTF8", "SQL_ASCII"];
const PROBE_SETTING = "'democracy.lacking'";

/** Knows which characters the database's encoding lacks. It asks the server about each non-ASCII character once. */
export class Repertoire {
  readonly #isLacking = new Map<string, boolean>();
  #encoding: string | undefined;

  /** Takes `server_encoding`, if that is known. */
  constructor(encoding?: string) {
    this.#encoding = encoding;
  }

  /**
   * Asks the server about the new characters in `texts`. Call this before encoding or decoding them. Resolves to false
   * if the texts can certainly be used as they are.
   */
  async learn(texts: readonly string[], ask: Ask): Promise<boolean> {
    if (COMPLETE_ENCODINGS.includes(this.#encoding)) return false;
    const found = new Set(texts.flatMap((text) => unescapedIf(text, () => true).match(NON_ASCII) ?? []));
    if (found.size === 0) return false;
    this.#encoding ??= await ask(["SELECT current_setting('server_encoding')"]);
    if (COMPLETE_ENCODINGS.includes(this.#encoding)) return false;
    const unknown = [...found].filter((each) => !this.#isLacking.has(each));
    const lacking = new Set(unknown.length === 0 ? [] : (await ask(probeSql(unknown)))!.split(" "));
    for (const each of unknown) this.#isLacking.set(each, lacking.has(utf8Hex(each)));
    return true;
  }

  /** Returns the text to store. */
  encode(text: string): string {
    const hex = (each: string): string => each.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0");
    return text.replace(NON_ASCII, (each) => this.#isLacking.get(each) ? `{U+${hex(each)}}` : each);
  }

  /**
   * Returns the original of a stored text. Encoding the result gives the stored text again, which a swap's comparison
   * needs.
   */
  decode(stored: string): string {
    return unescapedIf(stored, (each) => this.#isLacking.get(each) === true);
  }
}

/** Wraps `send`, so that keys and texts are encoded on their way to the server, and decoded in its answer. */
export function encodingSend(send: Send, ask: Ask): Send {
  const repertoire = new Repertoire();
  return async (action, records, signal) => {
    const texts = records.flatMap(({ key, next = "", expected = "" }) => [key, next, expected]);
    const stored = !await repertoire.learn(texts, ask) ? records : records.map(({ key, next, expected }) => ({
      key: repertoire.encode(key),
      next: next && repertoire.encode(next),
      expected: expected && repertoire.encode(expected),
    }));
    const answer = await send(action, stored, signal);
    if (answer === undefined || !await repertoire.learn([answer], ask)) return answer;
    const found = new Map<string, string | null>(Object.entries(JSON.parse(answer)));
    return JSON.stringify(Object.fromEntries(records.map(({ key }) => {
      const text = found.get(repertoire.encode(key));
      return [key, text && repertoire.decode(text)];
    })));
  };
}

function unescapedIf(text: string, isWanted: (character: string) => boolean): string {
  return text.replace(ESCAPED_CHARACTER, (escape, hex: string) => {
    const character = String.fromCodePoint(parseInt(hex, 16));
    return isWanted(character) ? character : escape;
  });
}

function utf8Hex(character: string): string {
  return Buffer.from(character).toString("hex");
}

/**
 * Returns statements that list, as UTF-8 in hex, the characters that the server refuses or changes. A DO block cannot
 * return a value, so it puts the list in a setting, which the second statement reads. The block appends to that
 * setting, because two probes may overlap in one transaction.
 */
function probeSql(characters: readonly string[]): string[] {
  const body = `
    DECLARE hex text; lacking text := current_setting(${PROBE_SETTING}, true);
    BEGIN
      FOREACH hex IN ARRAY '{${characters.map(utf8Hex).join()}}'::text[] LOOP
        BEGIN
          CONTINUE WHEN encode(convert_to(convert_from(decode(hex, 'hex'), 'UTF8'), 'UTF8'), 'hex') = hex;
        EXCEPTION WHEN data_exception THEN NULL;
        END;
        lacking := concat(lacking, ' ', hex);
      END LOOP;
      PERFORM set_config(${PROBE_SETTING}, concat(lacking), true);
    END`;
  return [`DO ${literal(body)}`, `SELECT current_setting(${PROBE_SETTING})`];
}
