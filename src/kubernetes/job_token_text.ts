/**
 * A job's minted token, as the jobs' Lease stores it.
 *
 * @module
 */

/** The token and the term of the latest leader of a job's election. Both are 0 before the first leader. */
export interface JobToken {
  readonly token: number;
  readonly term: number;
}

export function formatJobToken({ token, term }: JobToken): string {
  return `${token} ${term}`;
}

/** Returns undefined for a text of another kind. */
export function parseJobToken(text: string): JobToken | undefined {
  const [, token, term] = /^(\d{1,15}) (\d{1,15})$/u.exec(text) ?? [];
  return token === undefined ? undefined : { token: Number(token), term: Number(term) };
}
