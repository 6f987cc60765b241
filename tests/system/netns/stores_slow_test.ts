import { registerScenes } from "./stores/scenes.ts";

await registerScenes(false);
