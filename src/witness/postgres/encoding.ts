/**
 * Stores any text in a database whose encoding lacks some characters, such as LATIN1.
 *
 * Such a character is stored as `{U+0141}`. All others stay, so the rows of earlier releases keep their keys and texts.
 * Unlike an escape of JSON, this one means nothing to those releases, so they can write back a record that has it.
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

/** Learns from the server which characters it lacks. ASCII costs no statement. */
export class Repertoire {
  readonly #isLacking = new Map<string, boolean>();
  #encoding: string | undefined;

  /** Takes `server_encoding`, if that is known. */
  constructor(encoding?: string) {
    this.#encoding = encoding;
  }

  /** Must have seen a text before it is encoded or decoded. Resolves to false if neither would change these. */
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

  /** Encoding the result gives the stored text again, on which a swap relies. */
  decode(stored: string): string {
    return unescapedIf(stored, (each) => this.#isLacking.get(each) === true);
  }
}

/** Encodes the keys and texts of each statement, and decodes what it finds. */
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

/** Lists those that the server refuses or changes. The list only grows, because probes in a transaction may overlap. */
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
