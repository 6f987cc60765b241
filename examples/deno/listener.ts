import type { BroadcastPost } from "@polis/democracy";

const channel = new BroadcastChannel("democracy");
channel.onmessage = ({ data }: MessageEvent<BroadcastPost>) => {
  // Named elections and jobs have leaders too, and their posts name the `election`.
  if (data.type === "state" || (data.type === "leader" && data.election === null)) {
    console.log(`The worker hears that ${data.leader?.id ?? "nobody"} leads`);
  }
};
channel.postMessage({ type: "query" });
