/**
 * Masks the passwords of URLs in a text.
 *
 * @module
 */

/** Digits before a slash or a space are a port. The bounds keep the search linear. */
const PASSWORD_IN_URL = /(:\/\/[^\s:/[]*:)(?!\d+[/\s])(?:\S{0,8192}|[^/@]{0,8192})@/gu;
/** A bucket has no port, and its secret may begin with digits and a slash. */
const SECRET_IN_S3_URL = /(\bs3:\/\/\w{1,256}:)[\w+/=]{1,8192}@/giu;
const PASSWORD_PARAMETER = /((?:password|authMechanismProperties)=)(?:'[^']*'|"[^"]*"|[^&\s]+)/giu;

/** Masks by position. To mask a password's text wherever it occurs would reveal one that is also a name or a word. */
export function withoutPasswords(text: string): string {
  return text.replace(PASSWORD_PARAMETER, "$1***").replace(PASSWORD_IN_URL, "$1***@").replace(
    SECRET_IN_S3_URL,
    "$1***@",
  );
}
