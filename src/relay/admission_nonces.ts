/**
 * Stores and finds the nonces of _admission_, by which a new member proves that it uses the same store as its peers.
 * The newcomer writes a random nonce to its store, and a peer looks for that nonce in its own. A copy of the store,
 * such as a restored dump, lacks the nonces that were written after the copy was made.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import { type CheckedStore, WITNESS_FIELD } from "../contracts/store_calls.ts";
import type { NonceOutcome } from "../ipc/protocol.ts";

const NONCES_FIELD = "democracy-admission";
const NONCES_FORMAT = 1;
/**
 * A cluster has `all` keys for nonces, and a nonce's last byte is the number of its key. A first attempt uses one of
 * the first `usual` keys. The others are used only after a conflict with another newcomer.
 */
const NONCE_KEYS = { usual: 8, all: 64 };
const NONCES_PER_KEY = 32;
/** The most attempts to store a nonce. An attempt fails only because another newcomer has just written the same key. */
const STORE_ATTEMPTS = 32;
/** Matches a key for nonces. It has no slash, because a witness that stores no jobs may use its keys as file names. */
const NONCE_KEY = /^(.*)-admission-\d+$/su;
/** The error by which an ACL of Redis denies a key. An ACL may allow only the key of the cluster's record. */
const DENIED = /\bNOPERM\b/u;

/**
 * Stores a nonce and returns it. It is the random `drawn`, with its last byte replaced by the number of the chosen key.
 * If that key is full, its oldest nonce is dropped. `seed`, in hex, chooses the keys, and need not be secret.
 */
export async function storeNonce(
  store: CheckedStore,
  cluster: string,
  drawn: string,
  seed: string = drawn,
): Promise<string> {
  for (let attempt = 0; attempt < STORE_ATTEMPTS; attempt++) {
    // Each attempt chooses its key by another of the seed's first seven bytes.
    const byte = parseInt(seed.slice(attempt % 7 * 2).slice(0, 2), 16);
    const number = byte % (attempt === 0 ? NONCE_KEYS.usual : NONCE_KEYS.all);
    const nonce = drawn.slice(0, -2) + number.toString(16).padStart(2, "0");
    const key = nonceKey(cluster, nonce);
    // The cluster's record must exist. Otherwise a witness that ignores the key, and keeps only one text, would store
    // the nonce where the record belongs.
    const [text, record] = await Promise.all([store.read(key), attempt > 0 || store.read(cluster)]);
    if (record === undefined) throw new Error("it has no record");
    const nonces = noncesIn(text);
    if (nonces === undefined) throw new Error(`the key ${describe(key)} holds something else, which is left as it is`);
    const next = JSON.stringify({ [NONCES_FIELD]: NONCES_FORMAT, nonces: [...nonces, nonce].slice(-NONCES_PER_KEY) });
    if (await store.swap(key, text, next)) return nonce;
  }
  throw new Error(`other members were faster in each of ${STORE_ATTEMPTS} attempts`);
}

/**
 * Looks for a newcomer's nonce. Returns `"unsupported"` if the store cannot hold nonces, because it returns the
 * cluster's record for every key or because its ACL denies the key. Any other failure throws, since the store may just
 * be down.
 */
export async function findNonce(store: CheckedStore, cluster: string, nonce: string): Promise<NonceOutcome> {
  try {
    const text = await store.read(nonceKey(cluster, nonce));
    if (text?.includes(`"${WITNESS_FIELD}"`)) return "unsupported";
    return noncesIn(text)?.includes(nonce) ? "present" : "missing";
  } catch (error) {
    if (!DENIED.test(String(Object(error).message))) throw error;
    // A login without any rights gets NOPERM too. In that case this read of the record throws.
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

/** Parses the text of a key for nonces. Returns undefined if it has another format. */
function noncesIn(text: string | undefined): readonly unknown[] | undefined {
  if (text === undefined) return [];
  try {
    const { [NONCES_FIELD]: format, nonces } = Object(JSON.parse(text.trim()));
    return format === NONCES_FORMAT && Array.isArray(nonces) ? nonces : undefined;
  } catch {
    return undefined;
  }
}
