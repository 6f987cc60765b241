/**
 * The URLs and the driver of S3.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { codeOf } from "../../base/error_code.ts";
import { optionalVariable } from "../../base/permission.ts";
import { hasMethods } from "../clients.ts";
import type { StoreKind } from "../connection/kind.ts";
import type { Connector } from "../connection/link.ts";
import { serverUrlIn, type StoreUrl, type UrlForm } from "../connection/store_url.ts";
import { certificateRemedy, NO_TLS, SSL_PARAMETERS } from "../connection/tls_remedies.ts";
import { Bucket, BUCKET_NAME, folderOf, PREFIX_RULE, type S3Driver } from "./bucket.ts";
import { objectLink } from "./objects.ts";
import { OwnClients } from "./own_clients.ts";
import { CONDITION_IGNORED, ConditionProbe } from "./probe.ts";

const S3_URL: UrlForm = {
  kind: "s3",
  path: "PREFIX",
  parameters: /^(?:region|endpoint|forcePathStyle|sslmode|sslrootcert)$/u,
  only: "region, endpoint, forcePathStyle, sslmode and sslrootcert",
  fault: s3UrlFault,
};

/**
 * Matches the secret in `s3://KEY:SECRET@`, in order to percent-encode it. Amazon's secrets are Base64, and users paste
 * them with their slashes. A bucket has no port, so the text after the colon can only be a secret.
 */
const PASTED_SECRET = /(?<=^s3:\/\/\w+:)[\w+/=]+(?=@)/iu;
const S3_ENDPOINT = /^(?:https?:\/\/)?(?:\[[\da-f:.]+\]|[\w.-]+)(?::\d+)?(?:\/[\w./-]*)?$/iu;
const S3_DENIALS: readonly unknown[] = [
  "AccessDenied",
  "AuthorizationHeaderMalformed",
  "InvalidAccessKeyId",
  "InvalidBucketName",
  "InvalidToken",
  "NoSuchBucket",
  "NotImplemented",
  "PermanentRedirect",
  "SignatureDoesNotMatch",
  CONDITION_IGNORED,
];

/** Amazon S3 and compatible stores, through the package `@aws-sdk/client-s3`. */
export const S3_KIND: StoreKind = {
  name: "s3",
  title: "S3",
  prefixes: ["s3://"],
  variable: "S3_URL",
  packages: ["@aws-sdk/client-s3"],
  fetched: "npm:@aws-sdk/client-s3@3",
  readUrl(text, label) {
    try {
      return serverUrlIn(text.replace(PASTED_SECRET, encodeURIComponent), label, S3_URL);
    } catch (error) {
      throw new TypeError(Object(error).message.replace("USER:PASSWORD@HOST:PORT", "[KEY:SECRET@]BUCKET"));
    }
  },
  through: (driver) =>
    hasMethods(driver, "S3Client", "GetObjectCommand", "PutObjectCommand")
      ? (url) => s3Connector(driver as S3Driver, url)
      : undefined,
  isDenial: (error) => S3_DENIALS.includes(codeOf(error)) || /^\w+ \(401\): /u.test(error.message),
  remedy: (_, reason) => certificateRemedy(reason, SSL_PARAMETERS) ?? s3Remedy(reason),
};

function s3UrlFault({ user, password, host, port, database, parameters }: StoreUrl): string | undefined {
  const { endpoint, region, forcePathStyle, sslmode, sslrootcert } = parameters;
  if (port !== undefined || /\.(?:amazonaws|cloudflarestorage)\.com$/iu.test(host)) {
    return "it has a server in place of the bucket; name a server with ?endpoint=https://HOST:PORT";
  }
  if (!BUCKET_NAME.test(host)) return "its bucket is missing or malformed";
  if (folderOf(database) === undefined) return `its prefix is not ${PREFIX_RULE}`;
  if ((user === "") !== (password === "")) return "its login lacks the key or the secret";
  if (endpoint !== undefined && !(S3_ENDPOINT.test(endpoint) && URL.canParse(withScheme(endpoint)))) {
    return "its endpoint is not like https://HOST:PORT";
  }
  if (!/^[\w-]*$/u.test(region ?? "")) return "its region is malformed";
  if (![undefined, "true", "false"].includes(forcePathStyle)) return "its forcePathStyle is not true or false";
  if (![undefined, "verify-full", "no-verify"].includes(sslmode)) return "its sslmode is not verify-full or no-verify";
  const isTlsUnused = /^http:/iu.test(endpoint ?? "") && (sslmode ?? sslrootcert) !== undefined;
  return isTlsUnused ? "it has sslmode or sslrootcert for an endpoint without TLS" : undefined;
}

function withScheme(endpoint: string): string {
  return endpoint.includes("://") ? endpoint : `https://${endpoint}`;
}

function s3Connector(driver: S3Driver, url: StoreUrl): Connector {
  const probe = new ConditionProbe();
  const clients = new OwnClients(driver);
  return {
    open(owner) {
      const client = clients.open(s3Config(url, owner.connectingTime), owner.closed);
      return objectLink(new Bucket(client, driver, url.host, folderOf(url.database)!), probe, owner);
    },
  };
}

/** Returns the client's configuration for a URL. The SDK fills in the rest from its environment variables and files. */
function s3Config({ user, password, parameters }: StoreUrl, connectionTimeout: number): object {
  const { endpoint, region, forcePathStyle, sslmode, sslrootcert } = parameters;
  const httpsAgent = {
    ...sslrootcert === undefined || sslrootcert === "system" ? {} : { ca: readFileSync(sslrootcert, "utf8") },
    ...sslmode === "no-verify" ? { rejectUnauthorized: false } : {},
  };
  const config: Record<string, unknown> = {
    requestHandler: { connectionTimeout, httpsAgent },
    // Some compatible stores refuse the SDK's default checksums. They are not needed, since the signature covers the
    // body.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
  };
  if (endpoint !== undefined) {
    config.endpoint = withScheme(endpoint);
    // Most stores with a custom endpoint have no regions, and no DNS name for each bucket.
    config.region = optionalVariable("AWS_REGION") || "us-east-1";
    // Cloudflare R2 refuses Amazon's regions, and AWS_REGION may be set to one for the application's other services.
    if (/\.r2\.cloudflarestorage\.com\b/iu.test(endpoint)) config.region = "auto";
    config.forcePathStyle = true;
  }
  if (region !== undefined) config.region = region;
  if (forcePathStyle !== undefined) config.forcePathStyle = forcePathStyle === "true";
  if (user !== "") config.credentials = { accessKeyId: user, secretAccessKey: password };
  return config;
}

function s3Remedy(reason: string): string | undefined {
  if (/Region is missing|PermanentRedirect|AuthorizationHeaderMalformed/u.test(reason)) {
    return "name the bucket's region in the URL, as in ?region=eu-west-1";
  }
  if (/Could not load credentials/u.test(reason)) {
    return "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the process a role";
  }
  if (/NoSuchBucket/u.test(reason)) return "create it, because the witness does not";
  const isPlain = NO_TLS.test(reason) || /EPROTO|InvalidContentType/u.test(reason);
  return isPlain ? "if the server has no TLS, begin the endpoint with http://" : undefined;
}
