/**
 * Parsers for setting values. Flags and variables are always strings, but files can contain other types.
 *
 * @module
 */

import { describe } from "../errors.ts";
import { DURATION, millisecondsIn } from "../options/duration_text.ts";
import { secretOfLine, secretsIn } from "../options/secret_text.ts";
import { UsageError } from "./usage_error.ts";

function wrong(label: string, must: string, value: unknown): UsageError {
  return new UsageError(`${label} must be ${must}, got ${describe(value)}`);
}

/** Parses a Go-style duration (`500`, `500ms`, `10s`, `1m30s` or `1.5h`) into ms. */
export function parseDuration(value: unknown, label: string): number {
  if (typeof value === "number") return value;
  const ms = typeof value === "string" ? millisecondsIn(value) : undefined;
  if (ms === undefined) throw wrong(label, DURATION, value);
  return ms;
}

/** Parses a decimal number, including exponents such as `1e9`. */
export function parseNumber(value: unknown, label: string): number {
  if (typeof value === "number") return value;
  const isNumber = typeof value === "string" && /^-?\d+(\.\d+)?(e[+-]?\d+)?$/iu.test(value.trim());
  if (isNumber && Number.isFinite(Number(value))) return Number(value);
  throw wrong(label, "a number", value);
}

/** Parses `true`, `false` and their common synonyms. A bare flag is true. */
export function parseBoolean(value: unknown, label: string): boolean {
  if (typeof value === "boolean") return value;
  const text = typeof value === "string" ? value.toLowerCase() : "";
  if (["true", "yes", "on", "1"].includes(text)) return true;
  if (["false", "no", "off", "0"].includes(text)) return false;
  throw wrong(label, "true or false", value);
}

/** Parses a string. In a file it may need quotes. */
export function parseText(value: unknown, label: string): string {
  if (typeof value === "string") return value;
  throw wrong(label, "text, in quotes if it looks like another type", value);
}

/** Parses an address. In a file, a bare port is a number. */
export function parseAddress(value: unknown, label: string): string {
  return typeof value === "number" ? String(value) : parseText(value, label);
}

/** Parses a comma-separated string or a list from a file. */
export function parseList(value: unknown, label: string): string[] {
  if (Array.isArray(value)) return value.map((item) => parseText(item, label));
  return parseText(value, label).split(",").map((item) => item.trim()).filter((item) => item !== "");
}

/** Parses a secret. Error messages never include the value. */
export function parseSecret(value: unknown, label: string): string {
  if (typeof value === "string") return value;
  throw new UsageError(`${label} must be text, in quotes if it looks like another type`);
}

/** Parses secrets, one per line or as a list from a file. A secret may contain any character except a newline. */
export function parseSecrets(value: unknown, label: string): (string | null)[] {
  if (Array.isArray(value)) return value.map((item) => secretOfLine(parseSecret(item, label)));
  return secretsIn(parseSecret(value, label));
}

/** Parses JSON text, or a mapping from a file. */
export function parseJson(value: unknown, label: string): unknown {
  if (typeof value !== "string") return value;
  try {
    return JSON.parse(value);
  } catch {
    throw wrong(label, 'a JSON object, like {"url":"http://10.0.0.7:8080"}', value);
  }
}

/** Parses a quorum name or number. */
export function parseQuorum(value: unknown, label: string): string | number {
  if (typeof value === "number") return value;
  const text = parseText(value, label);
  return /^\d+$/u.test(text) ? Number(text) : text;
}

/** Parses a boolean or a preemption delay. */
export function parsePreempt(value: unknown, label: string): boolean | { readonly after: number } {
  if (typeof value === "boolean") return value;
  const isDuration = typeof value === "number" || (typeof value === "string" && /^\d.*[a-z]$/u.test(value));
  return isDuration ? { after: parseDuration(value, label) } : parseBoolean(value, label);
}

/** Parses a duration or `until-idle`. */
export function parseQuarantine(value: unknown, label: string): number | "until-idle" {
  return value === "until-idle" ? value : parseDuration(value, label);
}

/** Parses a BroadcastChannel name or `false`. */
export function parseBroadcast(value: unknown, label: string): string | false {
  return value === "false" || value === false ? false : parseText(value, label);
}

/** Parses a Lease name or a boolean. */
export function parseLease(value: unknown, label: string): string | boolean {
  if (value === "true" || value === "false") return value === "true";
  return typeof value === "boolean" ? value : parseText(value, label);
}
