import { Democracy } from "../../mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";

Deno.test("a member leads with the discovery of docs/setups/fixed-voters.md", async () => {
  const text = await docBlock("ts", "// Pass the result as");
  const { registryPeers } = await import(`data:application/typescript,${encodeURIComponent(text)}`);
  const peers = registryPeers(() => Promise.resolve([democracy.source]));
  await using democracy = new Democracy({ source: "127.0.0.1:0", peers, clusterSize: 1 });
  await democracy.lead(() => {});
});
