/**
 * Masks the passwords of URLs in a text, and the secrets in the fields of a printed object.
 *
 * @module
 */

/**
 * Matches the password in `scheme://user:password@host`. Digits that are followed by a slash or a space are taken for a
 * port and not for a password. The limits on length keep the search time linear.
 */
const PASSWORD_IN_URL = /(:\/\/[^\s:/[]*:)(?!\d+[/\s])(?:\S{0,8192}|[^/@]{0,8192})@/gu;
/**
 * Matches the secret key in an S3 URL. The key may begin with digits and a slash, which `PASSWORD_IN_URL` would take
 * for a port. An S3 URL never has a port.
 */
const SECRET_IN_S3_URL = /(\bs3:\/\/\w{1,256}:)[\w+/=]{1,8192}@/giu;
/** It skips a value that `withoutSecrets` has masked, or it would take the quote that ends its string. */
const PASSWORD_PARAMETER = /((?:password|authMechanismProperties)=)(?!\*\*\*['"`])(?:'[^']*'|"[^"]*"|[^&\s]+)/giu;

/**
 * Replaces passwords with `***`. They are found by their position in a URL or parameter, and not by their value: if a
 * password equals the user name, masking every occurrence would give it away.
 */
export function withoutPasswords(text: string): string {
  return text.replace(PASSWORD_PARAMETER, "$1***").replace(PASSWORD_IN_URL, "$1***@").replace(
    SECRET_IN_S3_URL,
    "$1***@",
  );
}

/** Part of the name of a field, a header or a parameter that is likely to hold a secret. */
const SECRET_NAME =
  /passw|passphrase|(?<!by)pass\b|pwd|secret|token|jwt|cookie|credential|auth(?!or(?!iz))|(?:api|access|account|private|encryption|signing).?key/u;
/** The rest of that name and its separator, in an object, JSON, XML, a header, a query, a Map or a list of pairs. */
const SECRET_SEPARATOR =
  /[\w-]{0,40}(?:\\*["']? ?(?:=>|[:=>])|["'],(?: value:)?) {0,8}(?! |>|true\b|false\b|null\b|undefined\b)/u;
/** A quoted or a bare value. Where an object or a text with escapes ends is unknown, so it takes all that follows. */
const SECRET_VALUE = /(?<quote>["'`])(?:(?!\k<quote>)[^\\])*\k<quote>|[^\\,&'"`{}[<]+(?=\\[rn]|[,&'"`}]|$)|.+/u;
const SECRET_FIELD = new RegExp(
  `((?:${SECRET_NAME.source})${SECRET_SEPARATOR.source})(?:${SECRET_VALUE.source})`,
  "gisu",
);

/** Masks the secrets in the text that `inspect` has returned for a value. */
export function withoutSecrets(printed: string): string {
  const mask = (field: string, name: string, quote = ""): string =>
    `${name}${quote}***${quote}${field.endsWith(" ") ? " " : ""}`;
  // The fields come first, because the match of a URL's password may run on into the next field and swallow its name.
  return withoutPasswords(printed.replace(SECRET_FIELD, mask));
}

/** Whether the text is a URL with a password. Use it to refuse a path, which the system's own errors would quote. */
export function isUrlWithPassword(text: string): boolean {
  return /^[\w+]{2,}:\/\//u.test(text) && withoutPasswords(text) !== text;
}
