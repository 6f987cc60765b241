// The recipes that wait for the end of the lead.
import { it } from "node:test";
import { importRecipe, Lead } from "./support.mjs";

const FILES = { coordinator: "coordinator.mjs", consume: "consume.mjs" };

for (const [name, file] of Object.entries(FILES)) {
  it(`the work of ${name} ends if its signal has aborted already`, async () => {
    const lead = new Lead();
    lead.abort();
    (await importRecipe(file))[name](lead);
    await lead.handOver();
  });
}
