import { testScenes, testTopologies } from "./liveness.ts";

testScenes([2, 3]);
testTopologies(500);
