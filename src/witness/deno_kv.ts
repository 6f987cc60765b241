/**
 * A witness in Deno KV.
 *
 * @module
 */

import type { Witness } from "../contracts/witness.ts";
import { clientError, hasMethods } from "./clients.ts";
import type { DenoKvClient } from "./deno_kv/client.ts";
import { entryLink } from "./deno_kv/entries.ts";
import { withKvScheme } from "./deno_kv/location.ts";
import { clientRisk, remoteRisk } from "./deno_kv/sharing.ts";
import { storeWitness } from "./store_witness.ts";
import { readStoreOptions, type StoreOptions } from "./proofs/store_options.ts";

export type { DenoKvAtomic, DenoKvClient } from "./deno_kv/client.ts";

/**
 * Returns a witness that keeps each cluster's record under the key `["democracy", CLUSTER]`.
 *
 * All members must open the same database. A file serves the processes of one machine. With a file inside each
 * container, or a database in memory, each replica elects its own leader. The member warns where it can see that, and
 * it sees more of a URL than of an open database. Only on Linux can it see that a file is on NFS, SMB or Ceph.
 *
 * With a URL, it opens the database itself, and closes it after the last member. It creates a missing file, but not the
 * file's directory. Deno needs `--unstable-kv`, or `"unstable": ["kv"]` in `deno.json`, and Node and Bun need the
 * package `@deno/kv`. Without them, `ready` rejects with a `WitnessError`. Members in all three runtimes can share one
 * database. With an open database, await the member's `close()` before you close it.
 *
 * Deno needs permission to read and write the file, or to reach the server and read the variable with its token. The
 * warnings about a file also need `--allow-read` and `--allow-sys`.
 *
 * @param client An open `Deno.Kv`, that of `@deno/kv`, the path of a file, or the `https://` URL of a KV Connect
 * server, whose token is in the variable `DENO_KV_ACCESS_TOKEN`. A path or URL may follow `denokv:`. The type allows
 * `undefined` so that you can pass an environment variable.
 * @param options The `driver`, and `proofs` and `directory`, by which members on one machine detect each other's
 * crashes.
 * @returns The value for the option `witness`.
 * @throws {TypeError | RangeError} If `client` is none of these or is `:memory:`, or the URL or an option is invalid.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { denoKv } from "@polis/democracy/witness";
 *
 * function join(url: string | undefined): Democracy {
 *   return new Democracy({ cluster: "billing", witness: denoKv(url) });
 * }
 * ```
 */
export function denoKv(client: string | URL | DenoKvClient | undefined, options: StoreOptions = {}): Witness {
  const given = typeof client === "string" || client instanceof URL ? withKvScheme(String(client)) : client;
  return storeWitness<DenoKvClient>("denoKv", given, readStoreOptions(options), (kv) => {
    if (!hasMethods(kv, "get", "atomic")) throw clientError("denoKv", "a path, or an open Deno.Kv", kv);
    return () => ({ open: () => entryLink(() => kv), advice: () => clientRisk(kv) ?? remoteRisk() });
  });
}
