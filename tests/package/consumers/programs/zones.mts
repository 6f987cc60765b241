/** A discovery that tells the members' zones. */

import type { DiscoveryUpdate } from "@polis/democracy";

const peer = "127.0.0.1:12345";
({ peers: [peer], zones: { [peer]: "north" } }) satisfies DiscoveryUpdate;
console.log("done");
