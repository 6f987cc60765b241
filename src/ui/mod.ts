/**
 * A web page that shows an election's leader, members and history. It is self-contained: it loads no external assets
 * and reads no files.
 *
 * @module
 */

export { Chronicle } from "./chronicle.ts";
export { mountPage, type Router } from "./mount.ts";
export { MemberPage, type MemberPageOptions } from "./member_page.ts";
export type { Change, Heading, News, Phase, Story } from "./page/change.ts";
export { type PageMode, pageResponse } from "./respond.ts";
