/**
 * Exposes a member over local HTTP for programs in other languages.
 *
 * @module
 */

export { type AppOptions, createApp, type SidecarApp } from "./app.ts";
export { DEFAULT_HTTP, formatHttpAddress, type HttpAddress, parseHttpAddress } from "./http_address.ts";
export { listen, type Listening } from "./listen.ts";
export { Sidecar, type SidecarElection, type SidecarOptions, type SidecarState } from "./sidecar.ts";
