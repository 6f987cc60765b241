/**
 * Recognises TLS failures by the error messages of the runtimes and drivers, and says how to cure them.
 *
 * @module
 */

const UNTRUSTED = /self.signed|unable to (?:get|verify)|UnknownIssuer|CaUsedAsEndEntity/iu;
const OTHER_HOST = /altnames|does not match certificate|not valid for name|NotValidForName/iu;
const OUT_OF_DATE = /certificate (?:has expired|is not yet valid)/u;

/** Matches the failure of a client that wants TLS from a server that has none. */
export const NO_TLS: RegExp = /not support (?:SSL|TLS)|before secure TLS|wrong.version.number|SSL_NOT_SUPPORTED/iu;

/** The parameters of a store's URL that decide how a certificate is checked. */
export interface CertificateParameters {
  readonly authority: string;
  readonly unchecked: string;
  /** The parameter that checks the certificate's authority but not its host name, if the store has such a parameter. */
  readonly authorityOnly?: string;
}

/** The parameters as they are spelled in a URL for Postgres, Redis or S3. */
export const SSL_PARAMETERS: CertificateParameters = { authority: "sslrootcert=FILE", unchecked: "sslmode=no-verify" };

/** Says what to do about a certificate that was refused, if that is the reason. */
export function certificateRemedy(reason: string, parameters: CertificateParameters): string | undefined {
  const unchecked = `${parameters.unchecked} encrypts without the check`;
  if (UNTRUSTED.test(reason)) {
    return `name the certificate's authority with ${parameters.authority} in the URL; ${unchecked}`;
  }
  if (OUT_OF_DATE.test(reason)) return `renew it, or check the clock; ${unchecked}`;
  if (!OTHER_HOST.test(reason)) return undefined;
  const byAuthority = parameters.authorityOnly ? `${parameters.authorityOnly} checks only its authority, and ` : "";
  return `use a host that the certificate names; in the URL, ${byAuthority}${unchecked}`;
}
