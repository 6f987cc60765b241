/**
 * Refuses commands that another site makes a logged-in browser send.
 *
 * @module
 */

/** Returns a request's header, or nothing. */
export type HeaderOf = (name: string) => string | null | undefined;

/** Explains why a command is refused, or returns undefined if the page itself or a program has sent it. */
export function whyCrossSite(header: HeaderOf): string | undefined {
  // A form cannot set a header. A script can if the application allows CORS, which the checks below cover.
  if (header("x-democracy-page") !== "1") return "A command must have the header X-Democracy-Page: 1";
  const site = header("sec-fetch-site");
  if (site) return site === "same-origin" ? undefined : "A command must come from this page, not from another site";
  // Browsers send that header only over HTTPS and to localhost.
  const origin = header("origin");
  if (!origin) return undefined;
  const hosts = [header("host"), header("x-forwarded-host")?.split(",")[0]?.trim()];
  if (URL.canParse(origin) && hosts.includes(new URL(origin).host)) return undefined;
  return "A command must come from this page, not from another site. A proxy must pass on Host or X-Forwarded-Host";
}
