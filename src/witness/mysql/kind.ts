import type { StoreKind } from "../urls/kind.ts";
import { REDIS_KIND } from "../urls/redis_kind.ts";

/** Placeholder. */
export const MYSQL_KIND: StoreKind = { ...REDIS_KIND, name: "mysql", prefixes: [] };
