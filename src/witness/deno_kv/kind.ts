import type { StoreKind } from "../urls/kind.ts";
import { REDIS_KIND } from "../urls/redis_kind.ts";

/** Placeholder. */
export const DENO_KV_KIND: StoreKind = { ...REDIS_KIND, name: "denoKv", prefixes: [] };
