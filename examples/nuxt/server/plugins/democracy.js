import process from "node:process";
import { ClosedError } from "@polis/democracy";
import { join } from "../join.mjs";

export default defineNitroPlugin((nitro) => {
  if (import.meta.prerender) return; // the build must run no job
  nitro.hooks.hook("close", () => globalThis.democracy?.close()); // on SIGTERM, and after an edit
  globalThis.joined = join();
  globalThis.joined.catch((error) => {
    if (error instanceof ClosedError) return;
    console.error(error);
    process.exit(1); // Nuxt would go on without the jobs
  });
});
