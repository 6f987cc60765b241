/**
 * The kinds of request that wrk sends, and the responses that `replica.mjs` owes for them.
 *
 * @module
 */

/** What to send. */
export interface Load {
  readonly name: string;
  readonly connections: number;
  /** The name of a shard is appended, another for each request. */
  readonly path: string;
  /** The JSON of a POST. Without it, the request is a GET. */
  readonly body?: string;
  /** The body of a right response. */
  readonly answer: string;
  /** Whether the client opens a connection for each request. */
  readonly closes?: boolean;
}

function post(name: string, bytes: number, connections: number): Load {
  const item = "b".repeat(bytes - JSON.stringify({ item: "" }).length);
  return { name, connections, path: "/save/", body: JSON.stringify({ item }), answer: `{"saved":${item.length}}` };
}

export const SMALL_GET: Load = { name: "GET", connections: 32, path: "/", answer: '{"hello":"world"}' };
export const SMALL_POST: Load = post("POST", 15, 32);
export const UPLOAD: Load = post("100 kB up", 100_000, 8);
export const DOWNLOAD: Load = { name: "1 MB down", connections: 4, path: "/large/", answer: "a".repeat(1_000_000) };
export const CLOSING_UPLOAD: Load = { ...post("20 kB up, closing", 20_000, 32), closes: true };
