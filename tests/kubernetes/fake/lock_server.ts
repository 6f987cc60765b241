/** The part of an API server that keeps a former lock, in memory. */

import { ApiError } from "../../../src/kubernetes/api_error.ts";

const ANNOTATION = "control-plane.alpha.kubernetes.io/leader";

/** The lock "old". `refuses(request)` may return a status. */
export class LockServer {
  object;
  requests = [];
  /** The way to the server and back, in ms. */
  delay = () => 5;
  refuses = () => undefined;
  #version = 10;

  constructor(kind) {
    this.kind = kind;
  }

  get record() {
    return this.object && (this.object.spec ?? JSON.parse(this.object.metadata.annotations[ANNOTATION]));
  }

  set record(spec) {
    const annotations = { ...this.object?.metadata.annotations };
    if (this.kind !== "lease") annotations[ANNOTATION] = JSON.stringify(spec);
    this.store({ metadata: { annotations }, ...this.kind === "lease" && { spec } });
  }

  store(object) {
    return this.object = { ...object, metadata: { ...object.metadata, resourceVersion: String(++this.#version) } };
  }

  serve(request) {
    const { path, body, query } = request;
    this.requests.push(request);
    const status = this.refuses(request);
    if (status) throw new ApiError(status, "", "refused");
    const object = path.endsWith("/old") ? this.object : undefined;
    if (body === undefined && object === undefined) throw new ApiError(404, "NotFound", "missing");
    if (body === undefined) return object;
    // As for Endpoints, a write without a version is unconditional.
    const { resourceVersion: version } = body.metadata;
    if (version !== undefined && version !== (object?.metadata.resourceVersion ?? "1")) throw new ApiError(409, "", "");
    return query?.dryRun ? body : this.store(body);
  }
}
