// The election's worker, with the clock of its process.
import "./clock.cjs";
import "./package/democracy-worker.mjs";
