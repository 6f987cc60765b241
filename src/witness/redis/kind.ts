/**
 * The URLs and drivers of Redis.
 *
 * @module
 */

import { hasMethods } from "../clients.ts";
import type { StoreKind } from "../connection/kind.ts";
import { throughNodes } from "./link.ts";
import { type IoredisDriver, ioredisNodes, type NodeRedisDriver, nodeRedisNodes } from "./nodes.ts";
import { serverUrlIn, type StoreUrl, type UrlForm } from "../connection/store_url.ts";
import { certificateRemedy, NO_TLS, SSL_PARAMETERS } from "../connection/tls_remedies.ts";

const REDIS_URL: UrlForm = {
  kind: "redis",
  path: "NUMBER",
  parameters: /^(?:user|username|db|family|sslmode|sslrootcert)$/u,
  only: "user, password, db, family, sslmode, sslrootcert and those that only tune a client",
  ignoresHarmless: true,
  withAt: /^(?:sslrootcert|connectionName)$/u,
  fault: ({ database }) => /^\d{0,5}$/u.test(database) ? undefined : "its database is not a number",
};

const HUNG_UP = /ECONNRESET|EPIPE|Connection is closed|closed unexpectedly/u;

/** Redis, through the package `ioredis` or `redis`. */
export const REDIS_KIND: StoreKind = {
  name: "redis",
  title: "Redis",
  prefixes: ["redis://", "rediss://", "valkey://", "valkeys://"],
  variable: "REDIS_URL",
  isPatient: true,
  packages: ["ioredis", "redis"],
  fetched: "npm:ioredis@6",
  readUrl(text, label) {
    const url = serverUrlIn(text.replace(/^valkey/iu, "redis"), label, REDIS_URL);
    if (url.scheme === "redis" && (url.parameters.sslmode ?? url.parameters.sslrootcert) !== undefined) {
      throw new TypeError(`${label} must begin with rediss:// to use sslmode or sslrootcert`);
    }
    return url;
  },
  through(driver) {
    if (hasMethods(Object(driver).prototype, "defineCommand")) {
      return throughNodes(ioredisNodes(driver as IoredisDriver));
    }
    return hasMethods(driver, "createClient") ? throughNodes(nodeRedisNodes(driver as NodeRedisDriver)) : undefined;
  },
  isDenial: ({ message }) => /\b(?:NOPERM|NOAUTH|WRONGPASS)\b/u.test(message),
  remedy: (url, reason) => certificateRemedy(reason, SSL_PARAMETERS) ?? redisRemedy(url, reason),
};

function redisRemedy({ scheme, password }: StoreUrl, reason: string): string | undefined {
  if (/NOAUTH|WRONGPASS/u.test(reason) && password === "") {
    return "a password without a user follows a colon, as in redis://:PASSWORD@HOST";
  }
  if (scheme === "redis") {
    return HUNG_UP.test(reason) ? "if the server demands TLS, begin the URL with rediss://" : undefined;
  }
  const isSilent = NO_TLS.test(reason) || /ETIMEDOUT|Connection timeout/u.test(reason);
  return isSilent ? "if the server has no TLS, begin the URL with redis://" : undefined;
}
