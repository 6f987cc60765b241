/**
 * Masks the passwords in a text, and knows the fields that hold one.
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

const PASSWORD_IN_JSON = /(password"\s{0,8}:\s{0,8}")(?:[^"\\]|\\.){1,8192}/giu;
const SECRET_FIELD =
  /pass(?:w|phrase|$)|pwd|secret|token|(?:api|access|private).?key|auth(?:oriz|$)|cookie|credential/iu;

/** Whether a field of this name, such as `password` or `Authorization`, is likely to hold a secret. */
export function namesSecret(field: string): boolean {
  return SECRET_FIELD.test(field);
}

/**
 * Replaces passwords with `***`. They are found by their position in a URL, a parameter or JSON, and not by their value: if a
 * password equals the user name, masking every occurrence would give it away.
 */
export function withoutPasswords(text: string): string {
  return text.replace(PASSWORD_PARAMETER, "$1***").replace(PASSWORD_IN_JSON, "$1***")
    .replace(PASSWORD_IN_URL, "$1***@").replace(SECRET_IN_S3_URL, "$1***@");
}

/** Whether the text is a URL with a password. Use it to refuse a path, which the system's own errors would quote. */
export function isUrlWithPassword(text: string): boolean {
  return /^[\w+]{2,}:\/\//u.test(text) && withoutPasswords(text) !== text;
}
