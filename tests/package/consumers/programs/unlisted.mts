/** A discovery that tells who is a member. */

import type { DiscoveryUpdate } from "@polis/democracy";

const peer = "127.0.0.1:12345";
({ peers: [peer], unlisted: true, jobPods: [peer] }) satisfies DiscoveryUpdate;
console.log("done");
