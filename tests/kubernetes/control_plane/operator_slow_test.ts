import { checkOperator } from "./operator.ts";
import { planeTest } from "./plane.ts";

planeTest("examples/operator in Node", (plane) => checkOperator(plane, ["node"]));
