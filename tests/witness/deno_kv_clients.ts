/// <reference lib="deno.unstable" />
/**
 * Both clients of Deno KV, only for the type checker.
 *
 * @module
 */

import { openKv } from "npm:@deno/kv@0.14";
import { denoKv } from "../../src/witness/deno_kv.ts";

denoKv(await openKv());
denoKv(await Deno.openKv());
