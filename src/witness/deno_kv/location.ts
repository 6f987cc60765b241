/**
 * Parses the location of a Deno KV database: a path or a server's URL. No error quotes it, because it may hold a
 * secret.
 *
 * @module
 */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { cleaned } from "../../base/typed_text.ts";
import { serverUrlIn, type StoreUrl } from "../connection/store_url.ts";

/** How the URLs of Deno KV begin. */
export const KV_SCHEME = "denokv:";
/** The environment variable from which Deno and `@deno/kv` read a server's access token. */
export const KV_TOKEN_VARIABLE = "DENO_KV_ACCESS_TOKEN";

/** Turns what `Deno.openKv` takes into a URL of this store. An empty text stays empty. */
export function withKvScheme(given: string): string {
  const text = cleaned(given);
  return text === "" || text.toLowerCase().startsWith(KV_SCHEME) ? text : KV_SCHEME + text;
}

/**
 * Parses a text that begins with {@linkcode KV_SCHEME}. The result's `database` is the argument for `openKv`. For a
 * path, `scheme` is "file", and `parameters.typed` is the path as the user wrote it. Throws a TypeError that begins
 * with `label`.
 */
export function kvUrlIn(text: string, label: string): StoreUrl {
  const given = text.slice(KV_SCHEME.length);
  const location = /^file:\/\/\//iu.test(given) ? pathOfFileUrl(given, label) : given;
  if (/^https?:\/\//iu.test(location)) return kvServerIn(location, label);
  if (location === "" || location.startsWith(":")) {
    throw new TypeError(
      `${label} must name a file or a server that all members share: with :memory: or without a path, each may have ` +
        "its own database, and so its own leader",
    );
  }
  // Refuse HOST:PORT without a scheme. Taken as a path, it would give each machine its own database. A bare number is
  // refused too: it is what remains of "denokv:4512", where "denokv" was meant as the host.
  if (/^(?:\d+\/?$|(?:[\w.-]{2,}|\[[\da-f:.]+\]):\d+(?:\/|$))/iu.test(location)) {
    throw new TypeError(
      `${label} looks like a server's address: begin a server with http:// or https://, and a file with ./`,
    );
  }
  // Refuse other schemes, //HOST, ~ and control characters. A one-letter scheme is a Windows drive, and /// begins a
  // path.
  if (/^(?:[a-z][a-z\d+.-]+:|\/\/(?!\/)|~)|\p{Cc}/iu.test(location)) {
    throw new TypeError(
      `${label} must look like ${KV_SCHEME}PATH or ${KV_SCHEME}https://HOST/PATH, with no ~ for the home directory`,
    );
  }
  // Make the path absolute, so that a later change of the working directory cannot lead to another file.
  const path = resolve(location);
  return {
    kind: "denoKv",
    scheme: "file",
    user: "",
    password: "",
    host: path,
    port: undefined,
    database: path,
    parameters: { typed: location },
  };
}

function pathOfFileUrl(url: string, label: string): string {
  try {
    return fileURLToPath(url);
  } catch {
    throw new TypeError(`${label} must name a file, but its file: URL is malformed`);
  }
}

function kvServerIn(location: string, label: string): StoreUrl {
  if (/[@?#]/u.test(location)) {
    throw new TypeError(`${label} must have no login, ? or #: the token belongs in the variable ${KV_TOKEN_VARIABLE}`);
  }
  if (!URL.canParse(location) || /^\w+:\/\/\//u.test(location)) {
    throw new TypeError(
      `${label} must look like ${KV_SCHEME}https://HOST:PORT/PATH, but its host or port is malformed`,
    );
  }
  const url = serverUrlIn(location, label, { kind: "denoKv", path: "PATH", parameters: /^$/u });
  // Normalize the URL, because Deno takes one with an upper-case scheme for the name of a file.
  return { ...url, database: new URL(location).href };
}
