/**
 * The nonces of recent newcomers in the store. A copy of the store lacks those that were written after it was made.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import { type CheckedStore, WITNESS_FIELD } from "../base/store_calls.ts";
import type { NonceOutcome } from "../ipc/protocol.ts";

const NONCES_FIELD = "democracy-admission";
const NONCES_FORMAT = 1;
/** A nonce's last byte is the number of its key. Newcomers use the first few, and the rest only after a conflict. */
const NONCE_KEYS = { usual: 8, all: 64 };
const NONCES_PER_KEY = 32;
/** Each further attempt means that another newcomer has succeeded. */
const STORE_ATTEMPTS = 32;
/** Without a slash, because a witness that serves no jobs may take its key for the name of a file. */
const NONCE_KEY = /^(.*)-admission-\d+$/su;
/** How an ACL of Redis denies a key. It may have been written for the record alone. */
const DENIED = /\bNOPERM\b/u;

/** Stores a nonce that differs from `drawn` in its last byte, and returns it. The oldest under its key gives way. */
export async function storeNonce(store: CheckedStore, cluster: string, drawn: string): Promise<string> {
  for (let attempt = 0; attempt < STORE_ATTEMPTS; attempt++) {
    // Each attempt goes by another of the seven random bytes that stay.
    const byte = parseInt(drawn.slice(attempt % 7 * 2).slice(0, 2), 16);
    const number = byte % (attempt === 0 ? NONCE_KEYS.usual : NONCE_KEYS.all);
    const nonce = drawn.slice(0, -2) + number.toString(16).padStart(2, "0");
    const key = nonceKey(cluster, nonce);
    // A witness that ignores the key would put the nonce in the place of a missing record.
    const [text, record] = await Promise.all([store.read(key), attempt > 0 || store.read(cluster)]);
    if (record === undefined) throw new Error("it has no record");
    const nonces = noncesIn(text);
    if (nonces === undefined) throw new Error(`the key ${describe(key)} holds something else, which is left as it is`);
    const next = JSON.stringify({ [NONCES_FIELD]: NONCES_FORMAT, nonces: [...nonces, nonce].slice(-NONCES_PER_KEY) });
    if (await store.swap(key, text, next)) return nonce;
  }
  throw new Error(`other members were faster in each of ${STORE_ATTEMPTS} attempts`);
}

/** Looks for a newcomer's nonce. Only a store that says that it has no such key is excused: any other may be failing. */
export async function findNonce(store: CheckedStore, cluster: string, nonce: string): Promise<NonceOutcome> {
  try {
    const text = await store.read(nonceKey(cluster, nonce));
    if (text?.includes(`"${WITNESS_FIELD}"`)) return "unsupported";
    return noncesIn(text)?.includes(nonce) ? "present" : "missing";
  } catch (error) {
    if (!DENIED.test(String(Object(error).message))) throw error;
    // A user that may do nothing at all gets the same answer.
    await store.read(cluster);
    return "unsupported";
  }
}

/** Returns the cluster whose nonces a key holds, if it holds any. */
export function clusterOfNonces(key: string): string | undefined {
  return NONCE_KEY.exec(key)?.[1];
}

function nonceKey(cluster: string, nonce: string): string {
  return `${cluster}-admission-${parseInt(nonce.slice(-2), 16) % NONCE_KEYS.all}`;
}

/** Returns undefined for a text of another format. */
function noncesIn(text: string | undefined): readonly unknown[] | undefined {
  if (text === undefined) return [];
  try {
    const { [NONCES_FIELD]: format, nonces } = Object(JSON.parse(text.trim()));
    return format === NONCES_FORMAT && Array.isArray(nonces) ? nonces : undefined;
  } catch {
    return undefined;
  }
}
