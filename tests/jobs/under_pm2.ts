/**
 * A program that prints what members with two jobs each say of PM2.
 *
 * @module
 */

import { Democracy } from "../../mod.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { redis } from "../../src/witness/redis.ts";

const away = () => redis({ isOpen: false, eval: () => Promise.reject(new Error("There is no server")) });
const setups = {
  fixed: [{}, { store: away() }],
  witness: [{ witness: away() }, {}],
  brief: [{}, { store: away(), patience: 100 }],
};
const warnings = {};
for (const [name, [own, options]] of Object.entries(setups)) {
  const said = warnings[name] = [];
  const logger = { debug() {}, info() {}, warn: (text) => text.includes("PM2") && said.push(text), error() {} };
  const [source] = await freeAddresses(1);
  await using member = new Democracy({ cluster: name, source, peers: [], logger, ...own });
  await member.ready;
  for (const job of ["a", "b"]) schedule(member, job, "0 3 * * *", () => {}, options);
  await member.close({ graceful: false });
}
console.log(JSON.stringify(warnings));
