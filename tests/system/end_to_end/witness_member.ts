/** A lone member whose witness prints every record that it stores. It ends in the way that its argument names. */

import process from "node:process";
import { Democracy } from "../../../mod.ts";
import { QUICK } from "../../../support/harness/members.ts";

const [way] = process.argv.slice(2);
let text;
const witness = {
  read: () => Promise.resolve(text),
  async swap(_, expected, next) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    if (text !== expected) return false;
    console.log(text = next);
    return true;
  },
};
const democracy = new Democracy({
  cluster: "billing",
  source: "127.0.0.1:0",
  witness,
  ...QUICK,
  handOverOnExit: way !== "exit alone",
});
await democracy.lead(() => {});
if (way.startsWith("exit")) process.exit(0);
else if (way === "close") await democracy.close();
else process.kill(process.pid, way);
