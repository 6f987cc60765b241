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
const PASSWORD_PARAMETER = /((?:password|authMechanismProperties)=)(?:'[^']*'|"[^"]*"|[^&\s]+)/giu;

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

/** The name of a field, a header or a parameter that is likely to hold a secret. `inputTokens` and `bypass` are none. */
const SECRET_NAME =
  /passw|passphrase|(?<![a-z])pass\b|pwd|secret|token(?!s)|(?:api|access|private).?key|auth(?:oriz|\b)|cookie|credential/u;
/** What lies between such a name and its value: in an object, JSON, a header, a query, a Map, or a list of pairs. */
const SECRET_SEPARATOR =
  /[\w-]{0,40}(?:\\*["']? ?(?:=>|[:=])|["'],(?: value:)?) ?(?! |>|true\b|false\b|null\b|undefined\b)/u;
/** A quoted or a bare value. The end of any other value, such as an object, is unknown, so it takes the rest of the text. */
const SECRET_VALUE =
  /(?<quote>["'`])(?:(?!\k<quote>)[^\\]|\\+[^\\])*\k<quote>|[^\\,&'"`{}[<]+(?=\\[rn]|[,&'"`}]|$)|.+/u;
const SECRET_FIELD = new RegExp(
  `((?:${SECRET_NAME.source})${SECRET_SEPARATOR.source})(?:${SECRET_VALUE.source})`,
  "gisu",
);

/** Masks the secrets in the text that `inspect` has returned for a value. */
export function withoutSecrets(printed: string): string {
  return withoutPasswords(printed).replace(
    SECRET_FIELD,
    (field: string, name: string, quote = "") => `${name}${quote}***${quote}${field.endsWith(" ") ? " " : ""}`,
  );
}

/** Whether the text is a URL with a password. Use it to refuse a path, which the system's own errors would quote. */
export function isUrlWithPassword(text: string): boolean {
  return /^[\w+]{2,}:\/\//u.test(text) && withoutPasswords(text) !== text;
}
