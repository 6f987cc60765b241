import type { StoreKind } from "../urls/kind.ts";
import { REDIS_KIND } from "../urls/redis_kind.ts";

/** Placeholder. */
export const S3_KIND: StoreKind = { ...REDIS_KIND, name: "s3", prefixes: [] };
