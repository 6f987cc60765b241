export async function register(): Promise<void> {
  if (process.env.NEXT_PHASE === "phase-production-build") return; // the build must run no job
  if (process.env.NEXT_RUNTIME === "nodejs") await (await import("./join")).join();
}
