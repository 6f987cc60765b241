/**
 * The entry point for pod programs. It exposes the library as an application sees it.
 *
 * @module
 */

export { Democracy } from "../../../mod.ts";
export * from "../../../src/kubernetes/mod.ts";
