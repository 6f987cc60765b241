// Ends the worker threads on SIGUSR2, which makes a member fail for good.
const process = require("node:process");

process.on("worker", (worker) => process.on("SIGUSR2", () => worker.terminate()));
