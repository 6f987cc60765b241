/**
 * A throw-away MinIO with one empty bucket.
 *
 * @module
 */

import { launch, type Server } from "./servers.ts";

/** The bucket that the server has. */
export const BUCKET = "state";
/** The server's only login. Like many of Amazon's, the secret has characters that mean something in a URL. */
export const S3_LOGIN = { accessKeyId: "TESTKEY", secretAccessKey: "12/hush+hush/secret" } as const;

/** Returns the witness's URL for the bucket at this endpoint. */
export function s3Url(endpoint: string, path: string = BUCKET): string {
  const login = `${S3_LOGIN.accessKeyId}:${encodeURIComponent(S3_LOGIN.secretAccessKey)}`;
  return `s3://${login}@${path}?region=us-east-1&endpoint=${endpoint}`;
}

/**
 * Starts MinIO on loopback. `settings` are its variables. `prepare` may put `public.crt` and `private.key` in the folder
 * that it is given, which turns TLS on.
 */
export function startMinio(
  settings: Readonly<Record<string, string>> = {},
  prepare?: (certificates: string) => Promise<void>,
): Promise<Server> {
  // This keeps the SDK, here and in child processes, from ever asking the instance metadata service.
  Deno.env.set("AWS_EC2_METADATA_DISABLED", "true");
  return launch({}, async ({ host, port, folder }) => {
    await Deno.mkdir(`${folder}/data/${BUCKET}`, { recursive: true });
    await prepare?.(folder);
    const variables = {
      HOME: folder,
      MINIO_ROOT_USER: S3_LOGIN.accessKeyId,
      MINIO_ROOT_PASSWORD: S3_LOGIN.secretAccessKey,
      MINIO_UPDATE: "off",
      MINIO_BROWSER: "off",
      MINIO_CALLHOME_ENABLE: "off",
      // By default it derives a limit from the free memory, and answers 503 above it.
      MINIO_API_REQUESTS_MAX: "1000",
      ...settings,
    };
    const given = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const flags = ["--address", `${host}:${port}`, "--certs-dir", folder];
    return {
      url: s3Url(`${prepare === undefined ? "http" : "https"}://${host}:${port}`),
      command: ["env", ...given, "minio", "server", ...flags, `${folder}/data`],
      ready: /^Docs: /u,
      crash: "SIGKILL",
    };
  });
}
