/**
 * Reads the URL of a server. No error quotes any of it: in a malformed URL, any part may be a piece of
 * the password.
 *
 * @module
 */

import { likelyCauseOf } from "../../base/typed_text.ts";
import { plusOrSpace } from "./plus_signs.ts";

/** A server and how to log in. All texts are decoded, and empty if they were left out. */
export interface StoreUrl {
  readonly kind: "postgres" | "redis" | "mysql" | "mongodb" | "denoKv" | "s3";
  /** In lower case, without the colon. */
  readonly scheme: string;
  readonly user: string;
  readonly password: string;
  /** If the parameter `password` has a +: its value with each + read as a space, as the drivers would read it. */
  readonly spacedPassword?: string;
  /** An IPv6 address keeps its brackets. Several hosts are joined by commas, each with its port. */
  readonly host: string;
  readonly port: number | undefined;
  readonly database: string;
  /** The other parameters of the query. */
  readonly parameters: Readonly<Record<string, string>>;
}

/** What the URLs of one store may hold. */
export interface UrlForm {
  readonly kind: StoreUrl["kind"];
  /** What the path means, such as DATABASE. */
  readonly path: string;
  /**
   * Matches the known parameters. An unknown one after `password=...&` is refused, as it may be the rest of the
   * password.
   */
  readonly parameters: RegExp;
  /** If set, unknown parameters are refused, and the error gives this text as the list of the allowed ones. */
  readonly only?: string;
  /**
   * Whether an unknown parameter is dropped and not refused. One whose name suggests TLS, a secret, or another server
   * or database is never dropped.
   */
  readonly ignoresHarmless?: boolean;
  /** The parameters that are left out of the result. */
  readonly ignored?: readonly RegExp[];
  /** The parameters, other than those of the login, whose values may hold an @. */
  readonly withAt?: RegExp;
  /** Whether a URL may list several hosts. */
  readonly hasHostList?: boolean;
  /** Says what else is wrong with a URL, if anything. */
  fault?(url: StoreUrl): string | undefined;
}

const URL_PARTS = /^(?:([^/?]*)@)?([^/?@]*)(?:\/([^?@]*))?(?:\?(.*))?$/u;
const HOST_PARTS = /^(\[[\da-f:.]+\]|[\p{L}\d._%-]*)(?::(\d{0,5}))?$/iu;
/**
 * Matches NAME=VALUE. A name that begins with ssl or tls must have no dot or hyphen, because a driver would silently
 * ignore a misspelt request for TLS, such as `ssl-mode`.
 */
const PARAMETER_PARTS = /^(\w+|(?!ssl|tls)[\w.-]+)=(.*)$/iu;
const WEIGHTY_PARAMETER =
  /ssl|tls|secure(?!Auth)|cert|crypt|key|pas+w|pwd|secret|token|prefix|sentinel|^(?:host|port|path|uri|db|dbname|database)$/iu;
const MALFORMED_HOST = "its host or port is malformed";
const SEVERAL_HOSTS = /^(?:[^/?]*@)?[^/?@,]*,[^/?@]*(?:[/?][^@]*)?$/u;
const ENCODE = "in a user name or password, write / as %2F, ? as %3F, # as %23 and & as %26";

/** Parses a text that begins with `SCHEME://`. Throws a TypeError that begins with `label`. */
export function serverUrlIn(text: string, label: string, form: UrlForm): StoreUrl {
  const scheme = text.slice(0, text.indexOf(":")).toLowerCase();
  const refuse = (why: string): never => {
    const shape = `${scheme}://USER:PASSWORD@HOST:PORT/${form.path}`;
    throw new TypeError(`${label} must look like ${shape}, but ${why}${likelyCauseOf(text)}; ${ENCODE}`);
  };
  if (/[#\p{Cc}]/u.test(text)) refuse("it has a # or a control character");
  const address = text.slice(`${scheme}://`.length);
  const oneHost = `${label} must name one host, the primary: a list of hosts or ports is not supported`;
  if (!form.hasHostList && SEVERAL_HOSTS.test(address)) throw new TypeError(oneHost);
  const [, login = "", list = "", path = "", query = ""] = URL_PARTS.exec(address) ?? refuse(MALFORMED_HOST);
  const { host, port } = form.hasHostList && list.includes(",") ? hostListIn(list, refuse) : hostIn(list, refuse);
  const [name = "", ...rest] = login.split(":");
  // Take the login and the database out of the parameters, because the drivers disagree on which of these names they
  // read.
  const { user, username, password, db, dbname, database: named, ...parameters } = parametersIn(query, form, refuse);
  const database = dbname ?? named ?? db ?? decoded(path);
  if (!form.hasHostList && [host, parameters.host, parameters.port].join("").includes(",")) {
    throw new TypeError(oneHost);
  }
  if ("hostaddr" in parameters || "service" in parameters) {
    throw new TypeError(`${label} must name its server by host and port: the drivers do not read hostaddr or service`);
  }
  if (/[?#]/u.test(database)) refuse("its database has a ? or # in its name");
  const [, ambiguous] = /(?:^|&)password=([^&+]*\+[^&]*)/u.exec(query) ?? [];
  const url: StoreUrl = {
    kind: form.kind,
    scheme,
    user: user ?? username ?? decoded(name),
    password: password ?? decoded(rest.join(":")),
    ...ambiguous === undefined ? {} : { spacedPassword: spaced(ambiguous) },
    host,
    port,
    database,
    parameters,
  };
  const fault = form.fault?.(url);
  return fault === undefined ? url : refuse(fault);
}

function hostIn(text: string, refuse: (why: string) => never): Pick<StoreUrl, "host" | "port"> {
  const [, host = "", digits = ""] = HOST_PARTS.exec(text) ?? refuse(MALFORMED_HOST);
  const port = digits === "" ? undefined : Number(digits);
  if (port === 0 || Number(port) > 65_535) refuse("its port is not from 1 to 65535");
  return { host: decoded(host), port };
}

function hostListIn(list: string, refuse: (why: string) => never): Pick<StoreUrl, "host" | "port"> {
  const hosts = list.split(",").map((each) => {
    const { host, port } = hostIn(each, refuse);
    if (host === "") refuse("its list of hosts has an empty entry");
    return port === undefined ? host : `${host}:${port}`;
  });
  return { host: hosts.join(","), port: undefined };
}

function parametersIn(query: string, form: UrlForm, refuse: (why: string) => never): Record<string, string> {
  const parameters = new Map<string, string>();
  for (const pair of query.split("&").filter((each) => each !== "")) {
    const [, name = "", value = ""] = PARAMETER_PARTS.exec(pair) ?? refuse("a parameter is not NAME=VALUE");
    const isCredential = /^(?:user|username|password|sslpassword)$/u.test(name);
    if (value.includes("@") && !isCredential && !form.withAt?.test(name)) refuse("it has an @ after the host");
    if (form.ignored?.some((each) => each.test(name))) continue;
    if (!isCredential && !form.parameters.test(name)) {
      if (form.ignoresHarmless && !WEIGHTY_PARAMETER.test(name)) continue;
      if (form.only !== undefined) refuse(`it has a parameter other than ${form.only}`);
      if (parameters.has("password")) refuse("an unknown parameter follows the password, which should come last");
    }
    if (value !== "") parameters.set(name, plusOrSpace(name, decoded(value), spaced(value)));
  }
  return Object.fromEntries(parameters);
}

function spaced(value: string): string {
  return decoded(value.replaceAll("+", " "));
}

/** Percent-decodes a text. If it is not valid percent-encoding, it is taken to be unencoded, and returned as it is. */
export function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
