// The witness that the settings ask for. With `url` it is a real Postgres, and with `isStore` one that is away.
import { settings } from "./log.mjs";
import { local, postgres } from "./package/witness.js";

const { directory, proofs, url, isStore } = settings;
const away = () => Promise.reject(new Error("away"));

export async function witnessOptions() {
  if (url === undefined && !isStore) return local("test", { directory });
  const pool = url === undefined
    ? { query: away, connect: away, totalCount: 0 }
    : new (await import("pg")).default.Pool({ connectionString: url }).on("error", () => {});
  return { cluster: "test", source: "127.0.0.1:0", witness: postgres(pool, { directory, proofs }) };
}
