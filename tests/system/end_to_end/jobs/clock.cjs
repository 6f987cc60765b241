// Shifts the wall clock. Both threads of a process load it first.
const { appendFileSync } = require("node:fs");
const process = require("node:process");

const { name, offset, log } = JSON.parse(process.env.SETTINGS);
const { now } = Date;

Date.now = () => now() + offset;
globalThis.Date = new Proxy(Date, {
  construct: (Real, args, target) => Reflect.construct(Real, args.length === 0 ? [Date.now()] : args, target),
});
appendFileSync(log, `${JSON.stringify({ type: "shifted", name })}\n`);
