/**
 * A web page that shows a cluster's jobs, leader, members and history. It is self-contained: it loads no external
 * assets and reads no files.
 *
 * @module
 */

export type { PageStore } from "./board.ts";
export { type Page, page, type PageOptions } from "./handler.ts";
export type { NodeRequest, NodeResponse } from "./node_http.ts";
