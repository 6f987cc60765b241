// A program that takes options from variables which may be unset.
import assert from "node:assert/strict";
import process from "node:process";
import { type AllowUndefined, Democracy, type Options } from "@polis/democracy";

const unset = process.env.DEMOCRACY_CONSUMER_UNSET;
const options: AllowUndefined<Options> = { source: "127.0.0.1:0", peers: [], id: unset, cluster: unset, secret: unset };
const democracy = new Democracy(options);
await democracy.ready;
assert.equal(typeof democracy.id, "string");
await democracy.close();
console.log("done");
