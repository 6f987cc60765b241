import { testScenes } from "./suite.ts";

await testScenes("slow");
