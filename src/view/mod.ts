/**
 * Leadership checks in the application's own threads. This entry point does not load the rest of the library.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { attach } from "@polis/democracy/view";
 * import { local } from "@polis/democracy/witness";
 *
 * await using democracy = new Democracy(local("renderer"));
 * const handle = democracy.share(); // post this to a worker
 *
 * const view = attach(handle); // in the worker
 * await democracy.lead(() => console.log(view.isLeader(), view.token, view.remaining()));
 * ```
 *
 * @module
 */

export type { ViewHandle } from "../ipc/view_handle.ts";
export { attach, type View } from "./attach.ts";
