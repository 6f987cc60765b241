/**
 * A minimal Kubernetes API client for discovery, Leases and the Service that points at the leader. It supports JSON
 * requests and watches.
 *
 * The official `@kubernetes/client-node` would add 68 packages and 71 MB for these few operations.
 *
 * @module
 */

import { LinkedController } from "../base/abort.ts";
import { SYSTEM_CLOCK } from "../base/clock.ts";
import { describe } from "../base/errors.ts";
import type { StoreUser } from "../contracts/store_calls.ts";
import { runningTime } from "../base/waits.ts";
import { type ConnectionOptions, PooledCalls } from "../witness/connection/pooled_calls.ts";
import { ApiError, errorOfAnswer, hasStatus, retryAfterOf } from "./api_error.ts";
import { ApiLink, type ApiRequest, readAccount } from "./api_link.ts";
import { type Environment, environment } from "./environment.ts";
import { type JsonObject, parseObject } from "./json.ts";
import { API_LIMITS } from "./limits.ts";
import { linesOf, textOf } from "./stream.ts";
import { untraced } from "../base/tracing.ts";

/** How to reach the API server. The defaults work inside a pod. */
export interface ApiOptions {
  /**
   * The API server's URL, as `https://host:port`.
   *
   * @default Built from `KUBERNETES_SERVICE_HOST` and `KUBERNETES_SERVICE_PORT`, which every pod has
   */
  readonly server?: string;
  /**
   * The directory that contains `token`, `ca.crt` and `namespace`. It is reread for each request because tokens rotate.
   *
   * @default "/var/run/secrets/kubernetes.io/serviceaccount"
   */
  readonly serviceAccount?: string;
  /**
   * The environment variables to read.
   *
   * @default This process's environment
   */
  readonly environment?: Environment;
}

/** The names of all {@linkcode ApiOptions}. */
export const API_OPTIONS: readonly string[] = ["environment", "server", "serviceAccount"];

const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
/** The statuses with which a working server says that an object is missing or has changed. */
const VERDICTS: readonly number[] = [404, 409, 422];

/**
 * Talks to one API server, as one service account. Requests share a pool of connections, and each watch has a
 * connection of its own.
 */
export class ApiClient {
  readonly #server: URL;
  readonly #calls: PooledCalls<ApiLink>;
  readonly #folder: string;
  readonly #namespace: string | undefined;

  /** Throws a TypeError if neither the options nor the environment specify the API server. */
  constructor(options: ApiOptions = {}, connections?: ConnectionOptions) {
    const variables = options.environment ?? environment();
    this.#server = serverOf(options.server, variables);
    this.#folder = options.serviceAccount ?? SERVICE_ACCOUNT;
    this.#namespace = variables["POD_NAMESPACE"] || undefined;
    this.#calls = new PooledCalls<ApiLink>({
      load: () => ({ open: ({ closed }) => new ApiLink(this.#server, this.#folder, closed), retryAfter: retryAfterOf }),
      // Only 401 counts as rejected credentials. A 403 may be temporary, because a starting API server answers 403
      // until it has loaded its RBAC roles.
      isDenial: (error) => hasStatus(error, 401),
      // The priority of a request whose signal carries none. It is high, because a new leader cannot work until its
      // request for a fencing token is answered.
      priority: "lease",
    }, connections);
  }

  /** Registers a member as a user of this client. An idle connection is kept open until that member's signal aborts. */
  join(user: StoreUser): Promise<void> {
    return this.#calls.join(user);
  }

  /** Returns this pod's namespace. Throws a DiscoveryError if it cannot be determined. */
  async namespace(): Promise<string> {
    return this.#namespace ?? (await readAccount(this.#folder, "namespace")).trim();
  }

  /**
   * Sends a request, with the priority and other options that its signal carries (see contracts/store_calls.ts). Throws an
   * ApiError if the server rejects it and a DiscoveryError if this pod has no token. Network errors propagate.
   */
  async request(request: ApiRequest): Promise<JsonObject> {
    const { method = "GET", path, signal } = request;
    const action = method === "GET" ? "read" : "swap";
    const answer = await this.#calls.call(action, path, signal, (link) => answerTo(request, link));
    if (answer instanceof ApiError) throw answer;
    return answer;
  }

  /**
   * Yields watch events until the server ends the watch, after at most `seconds`. Silence is normal, because bookmarks
   * are not guaranteed. Calls `onOpen` once the server has accepted the watch. Throws the same errors as
   * {@linkcode ApiClient.request}.
   */
  async *watch(request: ApiRequest, seconds: number, onOpen?: () => void): AsyncGenerator<JsonObject, void, void> {
    const silence = seconds * 1000 + API_LIMITS.watchGrace;
    const query = { ...request.query, watch: "true", allowWatchBookmarks: "true", timeoutSeconds: String(seconds) };
    using limit = new LinkedController(request.signal);
    // Until the headers arrive, count only the time in which this thread runs, because a blocked thread delays every
    // step of connecting. Such a clock needs a frequent timer. So the later limits on silence use plain timers, which
    // let an idle watch sleep.
    limit.abortAfter(API_LIMITS.request, silentFor(API_LIMITS.request), runningTime(SYSTEM_CLOCK));
    const extend = (): void => limit.abortAfter(silence, silentFor(silence));
    try {
      const link = new ApiLink(this.#server, this.#folder, limit.signal);
      const response = await untraced(() => link.send({ ...request, query, signal: limit.signal }));
      extend();
      const { statusCode: status = 0 } = response;
      if (status !== 200) {
        throw errorOfAnswer(status, await textOf(response, API_LIMITS.bodyBytes), response.headers["retry-after"]);
      }
      onOpen?.();
      for await (const line of linesOf(response, API_LIMITS.lineBytes, extend)) {
        const event = parseObject(line);
        if (event === undefined) throw new Error(`The API server sent ${describe(line)}, which is not an event`);
        yield event;
      }
    } catch (error) {
      throw limit.signal.aborted ? limit.signal.reason : error;
    } finally {
      // Close the connection if the response was not fully read.
      limit.abort(new Error("The request has ended"));
    }
  }
}

function silentFor(ms: number): string {
  return `The API server was silent for ${ms} ms`;
}

/**
 * Sends a request and parses the answer. An error with one of the `VERDICTS` is returned and not thrown: the connection
 * is healthy, and the pool would replace it after a call that throws.
 */
async function answerTo(request: ApiRequest, link: ApiLink): Promise<JsonObject | ApiError> {
  const response = await link.send(request);
  const text = await textOf(response, API_LIMITS.bodyBytes);
  const { statusCode: status = 0 } = response;
  if (status < 200 || status > 299) {
    const error = errorOfAnswer(status, text, response.headers["retry-after"]);
    // Only the API server's own errors have a `reason`. The same status from a proxy says nothing about the object.
    if (VERDICTS.includes(status) && error.reason !== "") return error;
    throw error;
  }
  const body = parseObject(text);
  if (body === undefined) throw new Error(`The API server answered ${describe(text)}, which is not a JSON object`);
  return body;
}

/** Returns the API server's URL, or throws a TypeError. */
export function serverOf(given: string | undefined, variables: Environment): URL {
  if (given !== undefined) {
    const server = URL.canParse(given) ? new URL(given) : undefined;
    if (server?.protocol !== "https:") {
      throw new TypeError(`"server" must be a URL like https://10.96.0.1:443, got ${describe(given)}`);
    }
    return server;
  }
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = "443" } = variables;
  if (!host) {
    throw new TypeError(
      "Cannot find the API server: KUBERNETES_SERVICE_HOST is not set, so this is not a Kubernetes pod; " +
        'set "server" and "serviceAccount", or find the peers by DNS',
    );
  }
  return new URL(`https://${host.includes(":") ? `[${host}]` : host}:${port}`);
}
