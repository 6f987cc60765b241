/**
 * Decides which environment variables hold a setting.
 *
 * @module
 */

import { withoutLineEnd } from "../base/typed_text.ts";

/** Environment variables by name. */
export type Variables = Readonly<Record<string, string | undefined>>;

/**
 * Whether the kubelet set this variable for a Service. One named `democracy` yields `DEMOCRACY_PORT=tcp://...`.
 *
 * https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables
 */
export function isServiceLink(name: string, value: string): boolean {
  return /_SERVICE_(HOST$|PORT(_|$))|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/u.test(name) ||
    (name.endsWith("_PORT") && /^(tcp|udp|sctp):\/\//u.test(value));
}

/**
 * Whether a variable's value is empty. A pair of quotes counts as empty, because some readers of env files keep them.
 */
export function isEmptyValue(value: string): boolean {
  return ["", '""', "''"].includes(withoutLineEnd(value));
}

/** Returns a variable as it was typed. Returns undefined if it is unset or empty, or if the kubelet set it. */
export function settingIn(variables: Variables, name: string): string | undefined {
  const value = variables[name];
  return value === undefined || isEmptyValue(value) || isServiceLink(name, value) ? undefined : value;
}

/**
 * Returns a name or secret from a variable, or undefined if it is empty. Only a trailing line end is removed. Quotes
 * stay part of the value, so `""` is a value of two characters.
 */
export function verbatimIn(variables: Variables, name: string): string | undefined {
  return withoutLineEnd(variables[name] ?? "") || undefined;
}
