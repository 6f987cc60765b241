import { assertEquals } from "@std/assert";
import { OwnListing } from "../../src/kubernetes/own_listing.ts";

const [OWN, OTHER] = ["10.0.0.1:7", "10.0.0.11:7"];
const [PRIMARY, COPY] = ["app-primary-6d4cf56db6-x2x4z", "app-debug"];

Deno.test("a Deployment's pod that has run under an empty Service does not yield to a canary, and a copy does", () => {
  // The pod, the lists by the second in which they come, and whether it is unlisted in the last.
  for (
    const [pod, lists, isUnlisted] of [
      [PRIMARY, { 0: [], 5: [OTHER] }, false],
      [PRIMARY, { 0: [OTHER], 5: [], 65: [OTHER], 70: [OTHER] }, false],
      [PRIMARY, { 0: [OTHER], 5: [], 10: [OTHER], 100: [OTHER] }, true],
      [COPY, { 0: [], 600: [OTHER] }, true],
      [undefined, { 0: [], 600: [OTHER] }, true],
      [COPY, { 0: [OTHER], 5: [OTHER, OWN] }, false],
    ]
  ) {
    const listing = new OwnListing(OWN, pod);
    const answers = Object.entries(lists).map(([second, peers]) => listing.isUnlistedIn(peers, 1000 * second));
    assertEquals(answers.at(-1), isUnlisted, `${pod}: ${JSON.stringify(lists)}`);
  }
});
