/**
 * Protects the page's commands against cross-site request forgery, in which another site makes a logged-in browser send
 * a command.
 *
 * @module
 */

/** Returns the value of a request's header by its lower-case name, or null or undefined if the header is missing. */
export type HeaderOf = (name: string) => string | null | undefined;

/** Explains why a command is refused, or returns undefined if the page itself or a program has sent it. */
export function whyCrossSite(header: HeaderOf): string | undefined {
  // An HTML form on another site cannot set a custom header. A script on another site can, if the application allows
  // CORS, and the remaining checks are for that case.
  if (header("x-democracy-page") !== "1") return "A command must have the header X-Democracy-Page: 1";
  const site = header("sec-fetch-site");
  if (site) return site === "same-origin" ? undefined : "A command must come from this page, not from another site";
  // Browsers send Sec-Fetch-Site only over HTTPS and to localhost. Without it, compare Origin with Host. A request
  // without Origin does not come from a browser.
  const origin = header("origin");
  if (!origin) return undefined;
  // X-Forwarded-Host is not accepted in place of Host, because a script on another site could set that header too.
  if (URL.canParse(origin) && new URL(origin).host === header("host")) return undefined;
  return "A command must come from this page, not from another site. Without HTTPS, a proxy must pass on Host";
}
