import { checkOperator } from "./operator.ts";
import { planeTest } from "./plane.ts";

planeTest("examples/operator in Deno", (plane) => checkOperator(plane, [Deno.execPath(), "run", "--quiet", "-A"]));
